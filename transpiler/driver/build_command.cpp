#include "build/output_file.hpp"
#include "driver/commands.hpp"
#include "driver/prepare_program.hpp"

#include <filesystem>
#include <fmt/format.h>

namespace janus::driver {

namespace {

namespace fs = std::filesystem;

/// Only an executable or an empty file may be replaced, so that a typo after `-o` cannot destroy a
/// source file or a store.
bool may_replace(fs::path const& file)
{
    std::error_code error;
    fs::file_status const status = fs::status(file, error);
    if (!fs::exists(status)) {
        return true;
    }
    bool const is_executable = (status.permissions() & fs::perms::owner_exec) != fs::perms::none;
    return fs::is_regular_file(status) && (is_executable || fs::is_empty(file, error));
}

} // namespace

int build_command(CommandLine const& line)
{
    fs::path const output = line.executable.empty()
                                ? fs::path{line.options.load.files.front()}.stem()
                                : fs::path{line.executable};
    // Some file systems mark every file as executable, so the extension is checked as well.
    if (!output.has_filename() || output.extension() == ".jan" || !may_replace(output)) {
        return fail(fmt::format("'{}' is a source, a folder or another file that is not an "
                                "executable; name the executable with -o FILE",
                                output.string()));
    }
    PreparedProgram const program = prepare_program(line);
    if (!program.executable) {
        return program.exit_code;
    }
    std::optional<std::string> const content = read_whole(program.executable->path());
    if (!content) {
        return fail("the executable was removed from the build cache; run the command again");
    }
    if (auto const problem = replace_file(output, *content, fs::perms::all)) {
        return fail(fmt::format("{}; name another file with -o", *problem));
    }
    return 0;
}

} // namespace janus::driver
