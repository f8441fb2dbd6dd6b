#include <janus/program.hpp>

#include <csignal>
#include <cstdlib>
#include <exception>
#include <new>
#include <string>

#include <janus/cluster.hpp>
#include <janus/log.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/print.hpp>

#include "actor/backtrace.hpp"
#include "message/runtime.hpp"
#include "node/node.hpp"
#include "observe/output.hpp"
#include "program/command_line.hpp"
#include "program/declared_options.hpp"
#include "program/job_runner.hpp"
#include "seams/interrupts.hpp"
#include "values/assertion.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

namespace {

// Prints the failure that ended main, in the format that the language reference specifies.
void report(std::exception_ptr const& failure)
{
    try {
        std::rethrow_exception(failure);
    } catch (EscapedError const& escaped) {
        eprintln("Uncaught error '", escaped.error().name(), "'", at_place(escaped.where()));
        if (std::string const details = error_details(escaped.error()); !details.empty()) {
            eprintln("  ", details);
        }
    } catch (Panic const& panic) {
        eprintln("PANIC: ", panic.text());
        std::string place = at_place(panic.where());
        // Only the backtrace shows where the program has used a value that is too deep.
        if (place.empty() && panic.code() == "P008") {
            place = backtrace_text({panic.addresses(), panic.addresses() + panic.address_count()});
        }
        eprintln(panic.code().empty() ? " " : "  " + panic.code(), place);
    } catch (std::bad_alloc const&) {
        eprintln("PANIC: out of memory\n  P006");
    } catch (...) {
        eprintln("PANIC: C++ exception ", text_of_foreign_exception());
    }
}

// Returns whether main ended by cancellation, which is not a failure if the program was asked to
// end.
bool has_given_up(std::exception_ptr const& failure)
{
    try {
        std::rethrow_exception(failure);
    } catch (EscapedError const& escaped) {
        AskError const* const error = escaped.error().as<AskError>();
        return error != nullptr && *error == AskError{AskError::Cancelled{}};
    } catch (...) {
        return false;
    }
}

Task<std::int64_t> serve()
{
    Task<> running = cluster::run();
    co_await running;
    co_return 0;
}

// The default handler writes to standard error itself, and would never abort if that blocked.
void flush_before_terminating()
{
    static std::terminate_handler const previous = std::set_terminate([] {
        treat_standard_output_as_log();
        process_output().flush();
        if (wait_for_standard_error()) {
            previous();
        }
        std::abort();
    });
}

int exit_status(std::int64_t code)
{
    return static_cast<int>(code & 0xFF);
}

} // namespace

void fail_before_main() noexcept
{
    report(std::current_exception());
    output().flush();
    std::_Exit(1);
}

bool verify_program(Options const& options)
try {
    check_linked_program();
    return true;
} catch (StoreError const& error) {
    eprintln(options.program, ": ", error.what());
    return false;
}

int run_main(int argc, char const* const* argv, std::string_view name,
             std::function<std::int64_t(ActorSystem&)> const& run, Readiness readiness)
{
    // A process inherits an ignored SIGCHLD, which would discard the exit codes of its children.
    if (struct sigaction now{};
        ::sigaction(SIGCHLD, nullptr, &now) == 0 && now.sa_handler == SIG_IGN) {
        std::signal(SIGCHLD, SIG_DFL);
    }
    leave_signals_unblocked();
    // Many programs start in a module called `main`, so the executable's name identifies them
    // better.
    bool const named = !name.empty() && name != "main";
    std::unique_ptr<JobRunner> const runner = make_job_runner();
    SettingOptions settings(SettingOptions::Use::whole_program);
    Options options =
        read_command_line(argc, argv, named ? std::string(name) : program_name(argc, argv),
                          settings, [&](CLI::App& app) {
                              if (runner != nullptr) {
                                  add_options(app, runner->describe_options());
                              }
                          });
    log::set_level(options.log_level);
    if (!verify_program(options)) {
        return 2;
    }
    if (runner != nullptr && runner->is_selected()) {
        return runner->run({{main_job(run)}, "", settings.given_flags()}, options);
    }
    flush_before_terminating();
    options.ends_on_signals = true;
    options.readiness = options.cluster.serve ? Readiness::at_start : readiness;
    std::int64_t code = 0;
    try {
        ActorSystem system(options);
        system.node().start(NodeStage::main);
        try {
            code = options.cluster.serve ? system.run(&serve) : run(system);
        } catch (...) {
            std::exception_ptr const failure = std::current_exception();
            if (!system.runtime().must_cancel_main() || !has_given_up(failure)) {
                report(failure);
                code = 1;
            }
        }
        system.stop();
        code = code == 0 ? system.exit_code() : code;
        // A lost thread may be blocked in a `print`, and a signal must end the program in any case.
        if (system.has_lost_threads() || system.runtime().is_ending()) {
            treat_standard_output_as_log();
        }
        if (system.has_lost_threads()) {
            output().flush();
            std::_Exit(exit_status(code));
        }
    } catch (StoreError const& error) {
        eprintln(options.program, ": ", error.what());
        code = 2;
    } catch (ClusterError const& error) {
        eprintln(options.program, ": ", error.what());
        code = 2;
    }
    output().flush();
    if (is_stdio_blocked()) {
        std::_Exit(exit_status(code)); // `exit` could block when it flushes stdio
    }
    return exit_status(code);
}

} // namespace janus::detail
