//! Parses the command line, without printing anything or reading any file.
#pragma once

#include "build/toolchain.hpp"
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
    doc,
    dap,
    explain,
    dump,
    cache,
    fetch,
    state,
    schema,
    api,
    lsp,
    new_project,
    doctor,
    verify
};

struct CommandLine {
    Command command{};
    Options options;
    bool json = false;                    // --diagnostics=json
    bool side_by_side = false;            // emit
    bool check_only = false;              // fmt: --check
    bool reveals = false;                 // state --reveal
    std::vector<std::string> paging;      // state get: --table, --after and --limit, with values
    std::string project_kind = "service"; // new: a folder of templates/project
    std::string out_folder;               // compile --out-dir
    std::string executable;               // build -o, and verify
    bool includes_private = false;        // doc --private
    bool only_builds = false;             // run and test: --no-run
    std::string project_folder;           // fetch, and compile --project
    std::vector<std::string> importers;   // compile --if-imported-by
    std::string link_symbol;              // compile --link-symbol
    std::string project_name;             // from janus.toml
    std::vector<std::string> clients;     // run and build: the files that janus.toml names
    std::string depfile;
    std::string depfile_target;
    std::string store;                          // run and test: --store
    std::string code;                           // explain
    std::string phase;                          // dump
    std::vector<std::string> program_arguments; // run and test: the arguments after `--`
    std::vector<std::string> test_arguments;    // test: options that the program reads
    bool simulates = false;                     // test and build: --sim
    std::optional<std::string> upgrade_from;    // test --upgrade-from
    BuildMode mode = BuildMode::quick;          // --release, --gdb, --static
    bool watches = false;                       // run and test: --watch
    std::optional<std::uintmax_t> cache_size;   // bytes
    std::string action;                         // cache, state, schema and api
    std::vector<std::string> operands;          // the arguments after the action or the name
    std::vector<std::string> call_options;      // call: the options that janus-state reads
    std::vector<std::string> accepted;          // schema diff --accept; an empty one means all
    std::string call_timeout = "5s";            // call --timeout
};

/// The result of a command line that runs no command, such as `--help` or a usage error. janusc
/// prints the two strings and exits with the code.
struct EarlyExit {
    int exit_code = 0;
    std::string output; // for standard output
    std::string error;  // for standard error
};

/// Parses `arguments`, which do not include the name of the program.
[[nodiscard]] std::variant<CommandLine, EarlyExit> parse_command_line(
    std::vector<std::string> arguments);

} // namespace janus::driver
