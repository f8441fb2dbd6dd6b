#include "sim/simulate.hpp"

#include <algorithm>
#include <cctype>
#include <cstdlib>
#include <iomanip>
#include <memory>
#include <sstream>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/detail/node/not_simulable.hpp>
#include <janus/values/text/print.hpp>

#include "activation/grain_types.hpp"
#include "program/declared_options.hpp"
#include "program/job_runner.hpp"
#include "seams/processes.hpp"
#include "seams/thread_stack.hpp"
#include "sim/faults/fault_plan.hpp"
#include "sim/sim_history.hpp"
#include "sim/world.hpp"

// A rehearsal needs the library for workflows.
#if __has_include(<janus/workflow.hpp>)
#include "sim/rehearsal/steps.hpp"
#endif

namespace janus::detail {

// -- One run: the jobs with one seed, each in a simulated world of its own

namespace {

// Describes one run of a program's jobs.
struct SimRun {
    enum class Detail {
        none,    // only finds out whether the run fails
        history, // also describes the events before a failure
        output,  // also shows the program's output and log
    };

    SimSettings const* settings = nullptr;
    Options const* options = nullptr;
    std::vector<ProgramJob> jobs;
    std::uint64_t seed = 0;
    std::optional<FaultPlan> plan; // if empty, the seed chooses from `settings->faults`
    Detail detail = Detail::none;
};

struct SimFailure {
    std::size_t job = 0; // an index into `SimRun::jobs`
    std::string text;
    std::string place;
    FaultPlan plan;      // the faults of the failed job
    std::string details; // lines that list the faults and the events
};

struct SimOutcome {
    std::uint64_t digest = 0;
    std::uint64_t turns = 0;
    std::optional<SimFailure> failure;
    // Says why the process ended without a result, and is empty if it has one.
    std::string abnormal_end;
};

// These limits end a run that spins without letting virtual time pass. Both grow with `--time`.
constexpr std::uint64_t default_max_turns = 50'000'000;
constexpr Duration default_max_real_time = minutes(2);

// Returns how many times longer than the default the time limit is, and at least 1.
std::int64_t limit_factor(SimSettings const& settings)
{
    return 1 + (settings.time - nanoseconds(1)).nanoseconds() / default_sim_time.nanoseconds();
}

Duration max_real_time(SimSettings const& settings)
{
    return default_max_real_time * limit_factor(settings);
}

// Receives the log, the output and the events of all nodes.
class SimRecorder final : public Log, public Output, public ProgramListener {
public:
    SimRecorder(ManualClock& clock, SimRun::Detail detail, std::string const& selected_events)
        : history(clock, selected_events), clock_(clock),
          keeps_history_(detail != SimRun::Detail::none),
          shown_(detail == SimRun::Detail::output ? &output() : nullptr)
    {}

    void write(LogLevel level, std::string_view line) noexcept override
    {
        // Only the first line counts, because the backtrace after it differs between builds.
        events.line(line.substr(0, line.find('\n')));
        if (level >= LogLevel::info) {
            history.add_log_line(line);
            if (shown_ != nullptr) {
                shown_->error(std::string(line) + '\n');
            }
        }
        if (reports_first_panic(line)) {
            first_panic = line.substr(crash_prefix.size());
            history.stop();
        }
    }
    // Backtraces are usually skipped, because reading the debug information takes longer than most
    // simulations.
    bool shows_backtrace(std::string_view line) const noexcept override
    {
        return shown_ != nullptr || (keeps_history_ && reports_first_panic(line));
    }

    void standard(std::string_view text) override { print_with(&Output::standard, text); }
    void error(std::string_view text) override { print_with(&Output::error, text); }
    void flush() override
    {
        if (shown_ != nullptr) {
            shown_->flush();
        }
    }

    void on_message(Cell& receiver, Envelope const& envelope) override
    {
        Duration const now = nanoseconds(clock_.boot_nanoseconds());
        if (busy_times.empty() || now - busy_times.back() >= milliseconds(1)) {
            busy_times.push_back(now);
        }
        if (keeps_history_) {
            history.on_message(receiver, envelope);
        }
    }
    void on_activation(GrainActivation& grain) override
    {
        if (keeps_history_) {
            history.on_activation(grain);
        }
    }
    void on_event(Cell& actor, std::string_view event, Envelope const* message) override
    {
        if (keeps_history_) {
            history.on_event(actor, event, message);
        }
    }
    void on_contained_panic(std::string_view report) override
    {
        if (first_panic.empty()) {
            first_panic = report;
            history.stop();
        }
    }

    SimEvents events;
    SimHistory history;
    std::vector<Duration> busy_times; // at which the program handled messages, on the world's clock
    std::string first_panic;          // the report of the first panic in an actor or task

private:
    static constexpr std::string_view crash_prefix = "crash: ";

    bool reports_first_panic(std::string_view line) const noexcept
    {
        return first_panic.empty() && line.starts_with(crash_prefix) &&
               line.find(": panic P0") != std::string_view::npos;
    }
    void print_with(void (Output::*print)(std::string_view), std::string_view text)
    {
        events.line(text);
        history.add(text);
        if (shown_ != nullptr) {
            (shown_->*print)(text);
        }
    }

    ManualClock& clock_;
    bool const keeps_history_;
    Output* const shown_;
};

// Runs one job in a world of its own.
class JobRun final : private Stores {
public:
    JobRun(SimRun const& run, ProgramJob const& job, FaultPlan plan, SimRun::Detail detail)
        : settings_(*run.settings), job_(job), plan_(std::move(plan)),
          recorder_(clock_, detail, settings_.events),
          world_(run.seed, world_settings(*run.options), recorder_, recorder_, recorder_.events,
                 clock_),
          start_(nanoseconds(clock_.boot_nanoseconds()))
    {}

    // Runs the job itself, and returns its failure.
    std::optional<TestFailure> run_body()
    {
        recorder_.history.start();
        if (settings_.nodes > 1 && settings_.time > default_sim_time) {
            idle_skipper_.emplace(world_, clock_);
        }
        return failure_of([&] { job_.run(world_.node(0)); }, job_.place);
    }

    // Runs the job, shuts the world down and checks it. Do not destroy this object after a failure.
    std::optional<TestFailure> run_and_check()
    {
        std::optional<TestFailure> failure = run_body();
        if (!failure) {
            failure = failure_of([&] { world_.stop(); }, job_.place);
        }
        // Each of these causes takes precedence, because it may have made the job fail.
        if (world_.executor().was_cut_off()) {
            failure = TestFailure{time_limit_text(), failure ? failure->place : job_.place};
        }
        if (failure ? world_.node(0).runtime().has_root_failed() : world_.exit_code() != 0) {
            failure = TestFailure{"a root supervisor gave up", job_.place};
        }
        if (!recorder_.first_panic.empty()) {
            failure = TestFailure{recorder_.first_panic, job_.place};
        }
        if (!failure) {
            failure = failure_of([&] { world_.settle(); }, job_.place);
        }
        if (!world_.violation().empty()) {
            failure = TestFailure{
                fmt::format("{}; this is a bug in Janus, please report it", world_.violation()),
                job_.place};
        }
        return failure;
    }

    // Returns faults for the moments at which the program has been busy in this run.
    FaultSchedule aimed_faults(std::uint64_t seed) const
    {
        std::vector<Duration> times;
        for (Duration const time : recorder_.busy_times) {
            times.push_back(time - start_);
        }
        FaultSchedule schedule =
            settings_.nodes > 1 ? aim_faults(plan_.kinds, seed, times) : FaultSchedule();
        for (ScheduledFault const& crash : aim_handler_crashes(seed, world_.handler_steps())) {
            schedule.push_back(crash);
        }
        return schedule;
    }

    // Returns the lines of a report that list the faults and the events.
    std::string details() const
    {
        std::string faults;
        for (FaultKind const* const kind : plan_.unscheduled_kinds()) {
            faults += fmt::format(" throughout  {}: {}\n", kind->name, kind->effect);
        }
        for (InjectedFault const& fault : world_.injected_faults()) {
            faults += recorder_.history.line_at(
                fault.time, fmt::format("{}: {}\n", fault.kind->name, fault.description));
        }
        return (faults.empty() ? "" : "the faults:\n" + faults) + recorder_.history.report();
    }

    SimEvents const& events() const { return recorder_.events; }

private:
    std::unique_ptr<Store> open(std::string const&, std::string const&) override
    {
        return rows_.open(1);
    }

    World::Settings world_settings(Options const& options)
    {
        World::Settings made;
        made.nodes = settings_.nodes;
        made.faults = plan_.kinds;
        made.faults.always = true;
        if (std::ranges::any_of(program_grain_types(), &GrainType::is_atomic)) {
            made.faults.set("shard", false); // such a program refuses to start on Citus
        }
        made.thresholds =
            plan_.kinds.is_empty() ? DrawnThresholds::none : DrawnThresholds::invisible;
        made.schedule = plan_.schedule;
        made.limits = {settings_.time.millis(),
                       default_max_turns * static_cast<std::uint64_t>(limit_factor(settings_))};
        made.options = options;
        made.options.store = "memory";
        if (settings_.nodes == 1) {
            made.stores = this;
            made.rows = &rows_;
        }
        if (job_.change_settings) {
            job_.change_settings(made.options.settings);
        }
        made.listener = &recorder_;
        made.drains_like_signal = true;
        made.crashes_handlers = true;
        return made;
    }

    std::string time_limit_text() const
    {
        return fmt::format("the run had not ended after {} of virtual time; if it needs longer, "
                           "raise the limit, for example with --time {}",
                           duration_text(settings_.time),
                           duration_text(std::max(hours(48), settings_.time * 2)));
    }

    SimSettings const& settings_;
    ProgramJob const& job_;
    FaultPlan const plan_;
    ManualClock clock_;
    MemoryRows rows_; // of a single node
    SimRecorder recorder_;
    std::optional<IdleSkipper> idle_skipper_;
    World world_;
    Duration const start_;
};

std::string encode_outcome(SimOutcome const& outcome)
{
    std::ostringstream out;
    out << outcome.digest << ' ' << outcome.turns;
    if (std::optional<SimFailure> const& failure = outcome.failure) {
        out << ' ' << failure->job << std::quoted(failure->text) << std::quoted(failure->place)
            << std::quoted(failure->plan.to_text()) << std::quoted(failure->details);
    }
    return out.str();
}

SimOutcome decode_outcome(std::string const& text)
{
    std::istringstream in(text);
    SimOutcome outcome;
    SimFailure failure;
    std::string plan;
    if (in >> outcome.digest >> outcome.turns >> failure.job >> std::quoted(failure.text) >>
        std::quoted(failure.place) >> std::quoted(plan) >> std::quoted(failure.details)) {
        failure.plan = FaultPlan::parse(plan).value();
        outcome.failure = std::move(failure);
    }
    return outcome;
}

// Plans the faults of the `armed` kinds for one job. The job first runs without scheduled faults
// in a child process, so that most faults can be placed where the program is busy.
FaultPlan plan_for_job(SimRun const& run, ProgramJob const& job, FaultKinds const& armed,
                       std::uint64_t schedule_seed)
{
    FaultPlan const unscheduled{armed, {}};
    if (run.settings->nodes == 1 ? !armed.has("crash")
                                 : plan_faults(armed, schedule_seed).empty()) {
        return unscheduled;
    }
    auto const dry_run = [&] {
        // The process exits without shutting the world down, which would only cost time.
        JobRun& job_run = *new JobRun(run, job, unscheduled, SimRun::Detail::none);
        if (job_run.run_body()) {
            return unscheduled.to_text(); // the job fails even without scheduled faults
        }
        return FaultPlan{armed, job_run.aimed_faults(schedule_seed)}.to_text();
    };
    ForkedResult const result = run_forked(dry_run, max_real_time(*run.settings));
    return result.value ? FaultPlan::parse(*result.value).value() : unscheduled;
}

// Runs the jobs on this thread until one fails. After a failure the process must exit without
// running destructors, because the failed world cannot be shut down.
SimOutcome run_in_this_process(SimRun const& run)
{
    FaultKinds const armed = FaultKinds::named(run.settings->faults).chosen_by(run.seed);
    SimOutcome outcome;
    for (std::size_t index = 0; index < run.jobs.size(); ++index) {
        ProgramJob const& job = run.jobs[index];
        FaultPlan const plan = run.plan ? *run.plan : plan_for_job(run, job, armed, run.seed);
        auto job_run = std::make_unique<JobRun>(run, job, plan, run.detail);
        std::optional<TestFailure> const failure = job_run->run_and_check();
        outcome.digest = outcome.digest * 31 + job_run->events().digest();
        outcome.turns += job_run->events().turns();
        if (failure) {
            outcome.failure = {index, failure->text, failure->place, plan,
                               job_run.release()->details()};
            break;
        }
        if (run.detail == SimRun::Detail::output && !run.settings->events.empty()) {
            print("PASS  ", job.title, "\n", job_run->details());
        }
    }
    return outcome;
}

// Runs the jobs in a child process, so that no state is left over for the next run.
SimOutcome run_in_child_process(SimRun const& run)
{
    ForkedResult const result = run_forked([&] { return encode_outcome(run_in_this_process(run)); },
                                           max_real_time(*run.settings));
    if (result.value) {
        return decode_outcome(*result.value);
    }
    SimOutcome outcome;
    outcome.abnormal_end = result.abnormal_end;
    if (result.has_timed_out) {
        outcome.abnormal_end += " of real time; a higher --time raises this limit too";
    }
    return outcome;
}

// -- All seeds, and the report of a failure

// Shrinking stops after this many turns in all, so that a long test is not repeated for hours. Each
// run counts as at least `min_turns_per_trial`, which allows 500 runs of a short test.
constexpr std::uint64_t max_shrinking_turns = 25'000'000;
constexpr std::uint64_t min_turns_per_trial = 50'000;

std::string quoted_for_shell(std::string_view word)
{
    auto const is_plain = [](unsigned char c) {
        return std::isalnum(c) != 0 || c == '-' || c == '_' || c == '.' || c == '/' || c == ',';
    };
    if (!word.empty() && std::ranges::all_of(word, is_plain)) {
        return std::string(word);
    }
    std::string quoted = "'";
    for (char const c : word) {
        quoted += c == '\'' ? "'\\''" : std::string(1, c);
    }
    return quoted + "'";
}

// Returns the command that repeats `run`, in which `filter` selects the tests.
std::string command_for(SimRun const& run, std::string const& filter)
{
    SimSettings const& settings = *run.settings;
    bool const by_janusc = settings.repeat_as.has_value();
    std::string line = by_janusc ? "janusc test" : run.options->program;
    line += fmt::format(" --sim --seed {}", run.seed);
    line += settings.nodes == 1 ? "" : fmt::format(" --nodes {}", settings.nodes);
    line += settings.time == default_sim_time ? "" : " --time " + duration_text(settings.time);
    if (!run.plan && settings.faults != "none") {
        line += " --faults " + settings.faults;
    } else if (run.plan && run.plan->size() != 0) {
        line += " --inject " + run.plan->to_text();
    }
    line += settings.events.empty() ? "" : " --events " + quoted_for_shell(settings.events);
    line += filter.empty() ? "" : " --filter " + quoted_for_shell(filter);
    line += by_janusc && !settings.repeat_as->empty() ? " " + *settings.repeat_as : "";
    bool const has_arguments = !run.options->arguments.is_empty();
    line += by_janusc && (has_arguments || !settings.setting_flags.empty()) ? " --" : "";
    for (std::string const& flag : settings.setting_flags) {
        line += " " + quoted_for_shell(flag);
    }
    line += has_arguments ? " --" : "";
    for (String const& argument : run.options->arguments) {
        line += " " + quoted_for_shell(argument.view());
    }
    return line;
}

// Returns what identifies a failure when its run changes: the job, the place, and the first line of
// the text without its numbers and without the details of an error. It is empty for a success.
std::string signature_of(SimRun const& run, SimOutcome const& outcome)
{
    if (!outcome.failure) {
        return {};
    }
    SimFailure const& failure = *outcome.failure;
    std::string text = failure.text.substr(0, failure.text.find_first_of("\n{"));
    std::erase_if(text, [](unsigned char c) { return std::isdigit(c) != 0; });
    return fmt::format("{}\n{}\n{}", run.jobs[failure.job].title, failure.place, text);
}

// Returns the fewest faults with which the failed job still fails in the same way.
FaultPlan shrink_failure(SimRun const& failed, SimOutcome const& outcome)
{
    SimRun trial = failed;
    trial.jobs = {failed.jobs[outcome.failure->job]};
    std::uint64_t turns = 0;
    auto const fails = [&](FaultPlan const& plan) {
        if (turns >= max_shrinking_turns) {
            return false;
        }
        trial.plan = plan;
        SimOutcome const result = run_in_child_process(trial);
        // A trial that hangs takes minutes, so there must not be many of them.
        turns += result.abnormal_end.empty() ? std::max(result.turns, min_turns_per_trial)
                                             : max_shrinking_turns / 3;
        return signature_of(trial, result) == signature_of(failed, outcome);
    };
    auto const replan = [&](FaultKinds const& kinds, std::uint64_t number) {
        return turns >= max_shrinking_turns
                   ? FaultPlan()
                   : plan_for_job(trial, trial.jobs.front(), kinds, mixed(trial.seed) + number);
    };
    return shrink(outcome.failure->plan, {fails, replan});
}

void print_failure(SimRun const& run, SimFailure const& failure)
{
    print("FAIL  ", run.jobs[failure.job].title, " with seed ", run.seed, "\n    ", failure.text,
          "\n    at ", failure.place, "\n", failure.details);
}

// Shrinks the failure, and reports exactly the run that the printed command repeats.
void report_failure(SimRun failed, SimOutcome const& outcome)
{
    std::string const& title = failed.jobs[outcome.failure->job].title;
    std::string const filter = failed.jobs.size() > 1 ? title : failed.settings->filter;
    SimRun shrunk = failed;
    shrunk.plan = shrink_failure(failed, outcome);
    shrunk.detail = SimRun::Detail::history;
    std::erase_if(shrunk.jobs, [&](ProgramJob const& job) {
        return job.title.find(filter) == std::string::npos;
    });
    SimOutcome const repeated = run_in_child_process(shrunk);
    if (signature_of(shrunk, repeated) == signature_of(failed, outcome)) {
        print_failure(shrunk, *repeated.failure);
        println("to reproduce: ", command_for(shrunk, filter));
        return;
    }
    // The failure depends on an earlier test, for example through a module-level variable.
    failed.detail = SimRun::Detail::history;
    print_failure(failed, run_in_child_process(failed).failure.value_or(*outcome.failure));
    println("to reproduce: ", command_for(failed, failed.settings->filter));
}

// Runs the seed in this process, so that a debugger can follow it.
int run_one_seed(SimRun run)
{
    run.detail = SimRun::Detail::output;
    SimOutcome const outcome = run_in_this_process(run);
    if (outcome.failure) {
        print_failure(run, *outcome.failure);
        output().flush();
        std::_Exit(1);
    }
    println(fmt::format("seed {} passed: {} turns, digest {:016x}", run.seed, outcome.turns,
                        outcome.digest));
    return 0;
}

int run_all_seeds(SimRun run)
{
    std::uint64_t digest = 0;
    for (std::uint64_t passed = 0; passed < run.settings->seeds; ++passed, ++run.seed) {
        SimOutcome const outcome = run_in_child_process(run);
        if (outcome.failure) {
            report_failure(run, outcome);
        } else if (!outcome.abnormal_end.empty()) {
            println("FAIL  with seed ", run.seed, "\n    ", outcome.abnormal_end,
                    "\nto reproduce: ", command_for(run, run.settings->filter));
        } else {
            digest = digest * 31 + outcome.digest;
            continue;
        }
        println(passed, " seeds passed, 1 failed");
        return 1;
    }
    println(fmt::format("{} seeds passed, 0 failed; digest {:016x}", run.settings->seeds, digest));
    return 0;
}

} // namespace

int simulate(SimSettings const& settings, Options const& options,
             std::vector<ProgramJob> const& jobs)
{
    if (!functions_not_simulable().empty()) {
        eprintln(options.program,
                 ": cannot be simulated: these functions are not marked `@simulable`: ",
                 fmt::format("{}", fmt::join(functions_not_simulable(), ", ")));
        return 2;
    }
    SimRun const run{&settings, &options, jobs, settings.first_seed,
                     FaultPlan::parse(settings.inject)};
    // A recursion must get as deep as on a worker, whatever the stack of the main thread is.
    int code = 0;
    run_on_program_thread([&] {
        if (settings.rehearsal_step) {
#if __has_include(<janus/workflow.hpp>)
            code = rehearsal::serve_steps(*settings.rehearsal_step, settings, options, jobs);
#else
            eprintln(options.program, ": cannot be rehearsed: Janus was built without workflows");
            code = 2;
#endif
        } else {
            code = settings.one_seed ? run_one_seed(run) : run_all_seeds(run);
        }
    });
    output().flush();
    return code;
}

} // namespace janus::detail
