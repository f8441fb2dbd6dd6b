#include <janus/testing.hpp>

#include <algorithm>
#include <exception>
#include <new>
#include <optional>
#include <string>
#include <vector>

#include <CLI/CLI.hpp>
#include <fmt/format.h>
#include <janus/error.hpp>
#include <janus/log.hpp>
#include <janus/process.hpp>
#include <janus/values/print.hpp>

#include "message/runtime.hpp"
#include "program/command_line.hpp"
#include "program/declared_options.hpp"
#include "program/job_runner.hpp"
#include "program/test_run.hpp"
#include "seams/interrupts.hpp"
#include "task/task_failures.hpp"
#include "values/error_text.hpp"

namespace janus {

namespace {

struct ModuleTests {
    unsigned number = 0;
    std::vector<TestCase> tests;
};

std::vector<ModuleTests>& registry()
{
    static std::vector<ModuleTests> modules;
    return modules;
}

} // namespace

RegisteredTests::RegisteredTests(unsigned number, std::initializer_list<TestCase> tests)
{
    registry().push_back({number, tests});
}

namespace detail {

namespace {

int run_all(std::vector<TestCase> const& tests, Options const& options, std::size_t filtered_out)
{
    std::size_t failed = 0;
    for (TestCase const& test : tests) {
        std::optional<TestFailure> const failure = run_test(test, options, {});
        if (!failure) {
            println("ok    ", test.title);
            continue;
        }
        ++failed;
        println("FAIL  ", test.title, " (", test.file, ":", test.line, ")\n    ", failure->text,
                "\n    at ", failure->place);
    }
    std::string summary = fmt::format("{} passed, {} failed", tests.size() - failed, failed);
    if (filtered_out > 0) {
        summary += fmt::format(", {} filtered out", filtered_out);
    }
    println(summary);
    output().flush();
    return failed == 0 ? 0 : 1;
}

// Returns a job for each test, and one for `main` unless it is empty.
std::vector<ProgramJob> jobs_of(std::vector<TestCase> const& tests, MainFunction const& main)
{
    std::vector<ProgramJob> jobs;
    for (TestCase const& test : tests) {
        std::string const place = fmt::format("{}:{}", test.file, test.line);
        jobs.push_back({std::string(test.title), place, test.body, test.change_settings});
    }
    if (main) {
        jobs.push_back(main_job(main));
    }
    return jobs;
}

} // namespace

std::vector<TestCase> registered_tests()
{
    std::vector<ModuleTests> modules = registry();
    std::stable_sort(
        modules.begin(), modules.end(),
        [](ModuleTests const& a, ModuleTests const& b) { return a.number < b.number; });
    std::vector<TestCase> tests;
    for (ModuleTests const& module : modules) {
        tests.insert(tests.end(), module.tests.begin(), module.tests.end());
    }
    return tests;
}

std::optional<TestFailure> failure_of(std::function<void()> const& body, std::string const& start)
{
    // A location inside the runtime would mean nothing to the author of the test.
    auto const place_of = [&start](std::source_location where) {
        return is_in_program(where) ? place_text(where) : start;
    };
    try {
        body();
        return std::nullopt;
    } catch (EscapedError const& escaped) {
        return TestFailure{fmt::format("error '{}'", error_with_details(escaped.error())),
                           place_of(escaped.where())};
    } catch (Panic const& panic) {
        return TestFailure{panic.text(), place_of(panic.where())};
    } catch (std::bad_alloc const&) {
        return TestFailure{"out of memory", start};
    } catch (...) {
        return TestFailure{"C++ exception " + detail::text_of_foreign_exception(), start};
    }
}

std::optional<TestFailure> run_test(TestCase const& test, Options const& options, Seams seams)
{
    std::string const start = fmt::format("{}:{}", test.file, test.line);
    std::optional<FailureText> lost_panic;
    std::optional<TestFailure> lost_state;
    auto const on_violation = [&](std::string const& violation) {
        lost_state = TestFailure{violation + "; this is a bug in Janus, please report it", start};
    };
    std::unique_ptr<JobRunner> const runner = make_job_runner();
    std::shared_ptr<void> const checks =
        runner != nullptr ? runner->add_checks(seams, on_violation) : nullptr;
    std::optional<TestFailure> const failure = failure_of(
        [&] {
            Options own = options;
            if (test.change_settings) {
                test.change_settings(own.settings);
            }
            ActorSystem system(own, seams);
            test.body(system);
            system.stop();
            if (system.runtime().has_root_failed()) {
                throw EscapedError(Error("SupervisorFailed"), std::source_location());
            }
            lost_panic = system.runtime().get<TaskFailures>().first_lost_panic();
        },
        start);
    if (lost_panic) {
        return TestFailure{lost_panic->text, lost_panic->place.empty() ? start : lost_panic->place};
    }
    return lost_state ? lost_state : failure; // the lost state may have made the test fail
}

int run_tests(int argc, char const* const* argv, std::string_view name, MainFunction const& main)
{
    detail::leave_signals_unblocked();
    std::string filter;
    std::unique_ptr<JobRunner> const runner = make_job_runner();
    SettingOptions settings(SettingOptions::Use::part_of_program);
    Options const options =
        read_command_line(argc, argv, std::string(name), settings, [&](CLI::App& app) {
            app.add_option("--filter", filter, "run only the tests whose name contains TEXT")
                ->type_name("TEXT");
            if (runner != nullptr) {
                add_options(app, runner->describe_options());
            }
        });
    log::set_level(options.log_level);
    if (!verify_program(options)) {
        return 2;
    }
    std::vector<TestCase> tests = registered_tests();
    std::size_t const all = tests.size();
    std::erase_if(tests, [&filter](TestCase const& test) {
        return test.title.find(filter) == std::string_view::npos;
    });
    if (tests.empty() && !filter.empty()) {
        eprintln(
            fmt::format("{}: no test has '{}' in its name; leave out --filter to run all tests",
                        options.program, filter));
        return 1;
    }
    if (runner != nullptr && runner->is_selected()) {
        return runner->run(
            {jobs_of(tests, all == 0 ? main : nullptr), filter, settings.given_flags()}, options);
    }
    return run_all(tests, options, all - tests.size());
}

} // namespace detail

} // namespace janus
