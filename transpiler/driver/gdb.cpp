#include "driver/gdb.hpp"

#include "build/process.hpp"

#include <cstdlib>
#include <fmt/format.h>

namespace janus::driver {

std::string gdb_program()
{
    char const* const named = std::getenv("JANUS_GDB");
    return named && *named ? named : "gdb";
}

std::string debug_adapter_problem()
{
    constexpr int first_version_with_adapter = 14;
    constexpr std::string_view label = "gdb-version=";
    std::string const gdb = gdb_program();
    ChildProcess query{
        {gdb, "-nx", "-batch", "-ex", fmt::format("python print('{}' + gdb.VERSION)", label)}, "."};
    int const code = query.finish();
    std::size_t const at = query.output().find(label);
    std::string problem = code == 127 ? "cannot be started" : "has no working Python";
    if (code == 0 && at != std::string::npos) {
        // Some distributions put their name before the number.
        std::string const text = query.output().substr(at) + "0";
        int const version = std::atoi(text.c_str() + text.find_first_of("0123456789"));
        if (version >= first_version_with_adapter) {
            return "";
        }
        problem = fmt::format("is version {}", version);
    }
    return fmt::format("'{}' {}; install gdb {} or later (conda-forge has it), and name it in "
                       "JANUS_GDB if it is not the first gdb in PATH",
                       gdb, problem, first_version_with_adapter);
}

} // namespace janus::driver
