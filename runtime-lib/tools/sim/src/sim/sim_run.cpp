#include "sim/sim_run.hpp"

#include <algorithm>
#include <iomanip>
#include <memory>
#include <sstream>

#include <fmt/format.h>
#include <janus/values/print.hpp>

#include "program/duration_option.hpp"
#include "program/test_run.hpp"
#include "seams/forked.hpp"
#include "sim/idle_skipper.hpp"
#include "sim/sim_history.hpp"
#include "sim/world.hpp"

namespace janus::detail {

namespace {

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
    SimRecorder(ManualClock& clock, SimRun::Detail detail)
        : history(clock), clock_(clock), keeps_history_(detail != SimRun::Detail::none),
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
class JobRun {
public:
    JobRun(SimRun const& run, ProgramJob const& job, FaultPlan plan, SimRun::Detail detail)
        : settings_(*run.settings), job_(job), plan_(std::move(plan)), recorder_(clock_, detail),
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

    // Returns the lines of a report that list the faults and the last events.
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
        std::string events;
        for (std::string const& line : recorder_.history.lines()) {
            events += line + '\n';
        }
        return (faults.empty() ? "" : "the faults:\n" + faults) +
               (events.empty() ? "" : "the last events:\n" + events);
    }

    SimEvents const& events() const { return recorder_.events; }

private:
    World::Settings world_settings(Options const& options)
    {
        World::Settings made;
        made.nodes = settings_.nodes;
        made.faults = plan_.kinds;
        made.faults.always = true;
        made.thresholds =
            plan_.kinds.is_empty() ? DrawnThresholds::none : DrawnThresholds::invisible;
        made.schedule = plan_.schedule;
        made.limits = {settings_.time.millis(),
                       default_max_turns * static_cast<std::uint64_t>(limit_factor(settings_))};
        made.options = options;
        made.options.store = "memory";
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

} // namespace

FaultPlan plan_for_job(SimRun const& run, ProgramJob const& job, FaultKinds const& armed,
                       std::uint64_t schedule_seed)
{
    FaultPlan const unscheduled{armed, {}};
    if (run.settings->nodes == 1 ? !armed.has("crash")
                                 : plan_faults(armed, schedule_seed).empty()) {
        return unscheduled;
    }
    auto const rehearse = [&] {
        // The process exits without shutting the world down, which would only cost time.
        JobRun& rehearsal = *new JobRun(run, job, unscheduled, SimRun::Detail::none);
        if (rehearsal.run_body()) {
            return unscheduled.to_text(); // the job fails even without scheduled faults
        }
        return FaultPlan{armed, rehearsal.aimed_faults(schedule_seed)}.to_text();
    };
    ForkedResult const result = run_forked(rehearse, max_real_time(*run.settings));
    return result.value ? FaultPlan::parse(*result.value).value() : unscheduled;
}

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
    }
    return outcome;
}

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

} // namespace janus::detail
