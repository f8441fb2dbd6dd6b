#include "build/process.hpp"
#include "driver/commands.hpp"
#include "driver/gdb.hpp"
#include "platform/platform.hpp"

#include <array>
#include <cerrno>
#include <cstdlib>
#include <cstring>
#include <filesystem>
#include <fmt/format.h>
#include <unistd.h>

namespace janus::driver {

// gdb speaks the Debug Adapter Protocol on its standard streams. A script inside gdb translates
// between that and Janus, so the script gets the editor's streams, and gdb gets pipes to the
// script.
int dap_command(CommandLine const&)
{
    if (std::string const problem = debug_adapter_problem(); !problem.empty()) {
        return fail(fmt::format("cannot debug from an editor, because {}", problem));
    }
    std::filesystem::path const script =
        (program_folder() / JANUS_TOOLCHAIN_FILE).replace_filename("debug_adapter.py");
    if (::access(script.c_str(), R_OK) != 0) {
        return fail(fmt::format("cannot read '{}'; build or install the Janus runtime",
                                script.lexically_normal().string()));
    }
    std::array<int, 2> to_gdb{};
    std::array<int, 2> from_gdb{};
    int const from_editor = ::dup(STDIN_FILENO);
    int const to_editor = ::dup(STDOUT_FILENO);
    if (from_editor < 0 || to_editor < 0 || ::pipe(to_gdb.data()) != 0 ||
        ::pipe(from_gdb.data()) != 0 || ::dup2(to_gdb[0], STDIN_FILENO) < 0 ||
        ::dup2(from_gdb[1], STDOUT_FILENO) < 0) {
        return fail(fmt::format("cannot connect gdb to the editor: {}", std::strerror(errno)));
    }
    ::close(to_gdb[0]);
    ::close(from_gdb[1]);
    std::string const streams =
        fmt::format("{} {} {} {}", from_editor, to_editor, from_gdb[0], to_gdb[1]);
    ::setenv("JANUS_ADAPTER_STREAMS", streams.c_str(), 1);
    ::setenv("JANUS_ADAPTER_JANUSC", platform::own_executable().c_str(), 1);
    return fail(exec_program(gdb_program(), {"-q", "-i", "dap", "-x", script.string()}));
}

} // namespace janus::driver
