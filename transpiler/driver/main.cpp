//! The program janusc, which parses its command line and runs the command.

#include "build/process.hpp"
#include "build/toolchain.hpp"
#include "driver/apply_project.hpp"
#include "driver/command_line.hpp"
#include "driver/commands.hpp"

#include <algorithm>
#include <array>
#include <csignal>
#include <exception>
#include <filesystem>
#include <iostream>

using namespace janus::driver;

/// `compile` is left out, because a build system must know everything that it depends on.
static bool uses_project(Command command)
{
    constexpr std::array commands{Command::run,  Command::test, Command::build, Command::check,
                                  Command::emit, Command::dump, Command::doc,   Command::api};
    return std::ranges::find(commands, command) != commands.end();
}

static int run(CommandLine& line)
{
    line.options.load.working_folder = std::filesystem::current_path().string();
    if (line.upgrade_from) {
        return rehearse_command(line);
    }
    if (line.watches) {
        return watch_command(line);
    }
    if (uses_project(line.command)) {
        apply_project(line);
    }
    switch (line.command) {
    case Command::compile:
        return compile_command(line);
    case Command::check:
        return check_command(line);
    case Command::verify:
        return verify_command(line);
    case Command::emit:
        return emit_command(line);
    case Command::fmt:
        return fmt_command(line);
    case Command::doc:
        return doc_command(line);
    case Command::dap:
        return dap_command(line);
    case Command::explain:
        return explain_command(line);
    case Command::dump:
        return dump_command(line);
    case Command::state:
        return state_command(line);
    case Command::schema:
        return schema_command(line);
    case Command::api:
        return api_command(line);
    case Command::cache:
        return cache_command(line);
    case Command::fetch:
        return fetch_command(line);
    case Command::lsp:
        return fail(exec_program(program_folder() / "janus-lsp", {}) +
                    "; it is installed with janusc, and `./dev janusc lsp` builds it");
    case Command::new_project:
        return new_command(line);
    case Command::doctor:
        return doctor_command(line);
    case Command::build:
        return build_command(line);
    case Command::run:
    case Command::test:
        return run_command(line);
    }
    return 2;
}

int main(int argc, char** argv)
{
    // A process inherits an ignored SIGCHLD, which would discard the exit codes of the compilers.
    std::signal(SIGCHLD, SIG_DFL);
    try {
        auto parsed = parse_command_line({argv + 1, argv + argc});
        if (auto const* const early_exit = std::get_if<EarlyExit>(&parsed)) {
            std::cout << early_exit->output << std::flush;
            std::cerr << early_exit->error << std::flush;
            return early_exit->exit_code;
        }
        return run(std::get<CommandLine>(parsed));
    } catch (Interrupted const&) {
        return exit_by_signal(SIGINT);
    } catch (ProjectError const& error) {
        return fail(error.what());
    } catch (std::exception const& error) {
        // Errors in the source are reported as diagnostics, so an exception here is a janusc bug.
        std::cerr << "janusc: error[C0002]: internal error: " << error.what()
                  << "; please report it with the source that caused it" << std::endl;
        return 2;
    }
}
