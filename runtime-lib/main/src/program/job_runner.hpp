#pragma once
// Runs a program's main function or its tests. A higher component, such as the simulator, can run
// them in its own way.

#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <janus/options.hpp>
#include <janus/seams.hpp>
#include <janus/system.hpp>
#include <janus/testing.hpp>

#include "node/component.hpp"

namespace janus::detail {

// A test or a main function. `run` throws if the job fails.
struct ProgramJob {
    std::string title;
    std::string place;
    std::function<void(ActorSystem&)> run;
    std::function<void(SettingValues&)> change_settings = {}; // may be empty
};

// Wraps a main function as a job that fails if the exit code is not 0.
ProgramJob main_job(std::function<std::int64_t(ActorSystem&)> main);

/// What a program has been asked to run.
struct JobRequest {
    std::vector<ProgramJob> jobs;
    std::string filter;                     ///< The text that has selected the tests.
    std::vector<std::string> setting_flags; ///< The program's settings on the command line.
};

// JobRunner lets a higher component run a program's main function or tests in its own way.
class JobRunner {
public:
    virtual ~JobRunner() = default;

    /// Returns the options of this runner, which exist only on the command line.
    virtual std::vector<OptionSpec> describe_options() = 0;
    /// Returns whether those options ask this runner to run the jobs.
    virtual bool is_selected() const = 0;
    /// Runs the jobs, and returns the exit code.
    virtual int run(JobRequest const& request, Options const& options) = 0;
    /// Adds checks of the runtime to the seams of an ordinary test. They pass a violation to
    /// `report`, and exist as long as the result.
    virtual std::shared_ptr<void> add_checks(Seams& seams,
                                             std::function<void(std::string)> report) = 0;
};

/// Registers the only runner. Call it from `JANUS_COMPONENT`.
void set_job_runner(std::unique_ptr<JobRunner> (*make)());
/// Returns a new runner, or null if no linked component has one.
std::unique_ptr<JobRunner> make_job_runner();

// -- single tests, which the simulator runs too

struct TestFailure {
    std::string text;
    std::string place; // file:line
};

// Returns all tests of the program, in the order of their modules' numbers.
std::vector<TestCase> registered_tests();

// Runs `body` and describes its exception, if any. `start` is the location to report if the
// exception has none in the program.
std::optional<TestFailure> failure_of(std::function<void()> const& body, std::string const& start);

// Runs the test on a new actor system with the given seams. Returns nothing if the test passes.
std::optional<TestFailure> run_test(TestCase const& test, Options const& options, Seams seams);

} // namespace janus::detail
