//! Reads the command line. Pure: nothing is printed or read here.
#pragma once

#include "driver/building/toolchain.hpp"
#include "driver/options.hpp"

#include <cstdint>
#include <optional>
#include <string>
#include <variant>
#include <vector>

namespace janus::driver {

enum class Command {
    compile,
    check,
    emit,
    run,
    test,
    build,
    fmt,
    explain,
    dump,
    cache,
    state,
    schema,
    new_project,
    doctor
};

struct CommandLine {
    Command command{};
    Options options;
    bool json = false;         // --diagnostics=json
    bool side_by_side = false; // emit
    bool check_only = false;   // fmt --check
    bool uses_cmake = false;   // new --cmake
    std::string out_folder;    // compile --out-dir
    std::string executable;    // build -o
    std::string depfile;
    std::string depfile_target;
    std::string store;                          // run and test: --store
    std::string code;                           // explain
    std::string phase;                          // dump
    std::vector<std::string> program_arguments; // run and test: behind `--`
    std::vector<std::string> test_arguments;    // test: options that the program reads
    bool simulates = false;                     // test --sim
    BuildMode mode = BuildMode::quick;          // --release, --gdb, --static
    bool watches = false;                       // run and test: --watch
    std::optional<std::uintmax_t> cache_size;   // bytes
    std::string action;                         // cache, state and schema
    std::vector<std::string> operands;          // behind it
};

/// janusc has said what there was to say and ends with this code.
struct EarlyExit {
    int exit_code = 0;
    std::string output; // for standard output
    std::string error;  // for standard error
};

/// `arguments` without the program's own name.
[[nodiscard]] std::variant<CommandLine, EarlyExit> parse_command_line(
    std::vector<std::string> arguments);

} // namespace janus::driver
