// The steps `script` and `replay` of a rehearsal. The first records what a test sends to grains,
// and the second sends that to either version, from the start or from a snapshot.

#include <janus/codec.hpp>

#include "activation/grain_host.hpp"
#include "activation/grain_types.hpp"
#include "commit/grain_state.hpp"
#include "delivery/stored_message.hpp"
#include "program/job_runner.hpp"
#include "sim/rehearsal/steps.hpp"
#include "sim/rehearsal/traced_node.hpp"
#include "sim/sim_executor.hpp"

namespace janus::detail::rehearsal {

namespace {

// Each seed shifts the whole replay by this time, which reveals the values that come from the
// clock.
constexpr Duration shift_per_seed = milliseconds(1'001);
// The other version's test may take this much longer before it first addresses a grain.
constexpr Duration extra_setup_time = minutes(1);
// A post or a notice that has not ended a step within this time is not expected to do so.
constexpr Duration time_to_come_to_rest = minutes(1);
constexpr Duration time_between_jumps = seconds(1);
// A later due time usually stands for "never".
constexpr Duration due_time_horizon = days(3'650);
// The clock overflows after about two centuries.
constexpr Duration max_replay_time = days(36'500);
// A replay may take twice the turns of its test, and this many more, which take some seconds.
constexpr std::uint64_t max_extra_turns = 50'000;
// A reminder may repeat forever, so the clock later jumps past reminders too.
constexpr int max_reminder_stops = 50;

class ScriptWriting final : TracedNode {
public:
    ScriptWriting(SimSettings const& settings, Options const& options)
        : TracedNode(0, options, {settings.time.millis()})
    {}

    // A test that fails still has a script, and the step `record` reports the failure.
    StepResult run(ProgramJob const& job)
    {
        failure_of([&] { job.run(world().node(0)); }, job.place);
        StepResult result;
        result.script = {job.title, inputs_, now_ms(), turns()};
        result.progress.traces = tracer_.visits_so_far();
        return result;
    }

private:
    void on_written(StoreKey const& key) override { tracer_.on_written(key, rows()[key], false); }
};

// One run of the step `replay`.
class Replaying final : TracedNode {
public:
    Replaying(StepRequest const& request, Options const& options)
        : TracedNode(request.seed, options, {}), replay_(request.replay),
          shift_ms_(shift_per_seed.millis() * static_cast<std::int64_t>(request.seed)),
          max_turns_(max_extra_turns + 2 * replay_.script.turns)
    {
        result_.progress.sent_inputs = replay_.progress.sent_inputs;
        world().executor().halt_if([this](Cell& cell) { return is_halted(cell); });
    }

    StepResult run(ProgramJob const* job, Snapshot const& snapshot)
    {
        jump_to(now_ms() + shift_ms_);
        if (job != nullptr) {
            run_setup(*job);
        }
        end_setup();
        take_over(snapshot);
        play();
        result_.script.inputs = inputs_;
        result_.progress.traces = world().node(0).run([&] {
            return stopped_ ? stopped_->traces_so_far() : tracer_.final_traces(!must_stop());
        });
        return std::move(result_);
    }

private:
    std::vector<ScriptInput> const& script() const { return replay_.script.inputs; }
    bool has_input() const { return result_.progress.sent_inputs < script().size(); }
    bool has_test_ended() { return !has_input() && now_ms() >= replay_.script.end_ms + shift_ms_; }
    bool must_stop()
    {
        return stopped_ || turns() > max_turns_ ||
               now_ms() - replay_.script.end_ms > max_replay_time.millis();
    }
    void run_to(std::int64_t time_ms)
    {
        run_until(time_ms, [this] { return must_stop(); });
    }

    // The test runs until it first addresses a grain, so that its stand-ins exist.
    void run_setup(ProgramJob const& job)
    {
        test_.emplace([this, &job] { failure_of([&] { job.run(world().node(0)); }, job.place); });
        run_until(script().at(0).time_ms + shift_ms_ + extra_setup_time.millis(),
                  [this] { return first_number_after_setup_ || test_->try_finish(); });
    }

    void end_setup()
    {
        if (!first_number_after_setup_) {
            first_number_after_setup_ = host().runtime().new_number();
        }
    }

    // Returns whether the cell is the test or a task that it has started during the setup.
    bool is_part_of_test(Cell const& cell) const
    {
        return cell.owner.load() == Owner::function &&
               cell.number.load() < first_number_after_setup_.value_or(0);
    }

    // A task is halted only when it addresses a grain, because it may be the server of a stand-in.
    bool try_intercept(Cell& sender, Address to, Envelope& message) noexcept override
    {
        if (to.is_grain() && !grain_behind(sender)) {
            bool const ends_setup = !first_number_after_setup_;
            end_setup();
            if (is_part_of_test(sender)) {
                halted_tasks_.insert(sender.number.load());
            }
            if (ends_setup || is_part_of_test(sender)) {
                return true;
            }
        }
        return TracedNode::try_intercept(sender, to, message);
    }

    bool is_halted(Cell& cell)
    {
        if (is_part_of_test(cell)) {
            return runs_job(cell) || halted_tasks_.contains(cell.number.load());
        }
        GrainActivation const* const grain = tracer_.has_loops() ? grain_of(&cell) : nullptr;
        return grain != nullptr && tracer_.loops(name_of(*grain));
    }

    void take_over(Snapshot const& snapshot)
    {
        jump_to(std::max(now_ms(), snapshot.time_ms));
        tracer_.continue_from(replay_.progress.traces, snapshot.rows);
        for (auto const& [key, row] : snapshot.rows) {
            if (!is_runtime_row_type(key.type)) {
                rows()[key] = row;
            }
        }
        for (auto const& [grain, tables] : snapshot.tables) {
            rows_.tables().live[grain] = tables;
        }
        for (StoredGrain const& grain : grains_in(snapshot.rows)) {
            StoreRow const& row = grain.row_in(snapshot.rows);
            if (grain.type != nullptr &&
                (row.next_reminder.is_set() || workflow_in(row).is_live())) {
                taken_over_.insert(grain.name);
                activate_grain(host().find(*grain.type, grain.name.key));
            }
        }
    }

    // A release drains the old process, which loses no attempt. The attempt that a row counts thus
    // stands for one that has yet to begin.
    void on_restore(GrainContext const& grain, GrainState& state, StoreRow const&) override
    {
        auto* const field = state.hidden.find<WorkflowField>();
        if (taken_over_.erase(name_of(grain)) != 0 && field != nullptr &&
            field->stored().is_at(StepKind::run, StepPhase::in_flight)) {
            StoredStep& step = field->edit().step;
            step.phase = StepPhase::waiting;
            step.due_at = now_ms();
            --step.attempts;
        }
    }

    // Each input waits until the node is idle, so that no race decides where it finds a workflow.
    void play()
    {
        while (has_input()) {
            run_to(script()[result_.progress.sent_inputs].time_ms + shift_ms_);
            if (must_stop()) {
                return;
            }
            world().node(0).run([this] { send_next_input(); });
        }
        run_to(replay_.script.end_ms + shift_ms_);
        skip_waits();
    }

    // The node's scans run in every second, so the clock jumps once no work is in flight.
    void skip_waits()
    {
        for (std::int64_t last_step_ms = now_ms(); !must_stop();) {
            std::uint64_t const steps = tracer_.step_count();
            run_to(now_ms() + time_between_jumps.millis());
            if (tracer_.has_ended_or_is_stuck(replay_.subject)) {
                return;
            }
            if (tracer_.step_count() != steps || tracer_.runs_any_effect()) {
                last_step_ms = now_ms();
                continue;
            }
            bool const is_at_rest = now_ms() - last_step_ms >= time_to_come_to_rest.millis();
            auto const due = tracer_.next_due_ms(now_ms() + due_time_horizon.millis());
            if (!due && is_at_rest) {
                return;
            }
            if (due && (is_at_rest || !tracer_.has_pending_call())) {
                jump_to(std::max(now_ms(), next_stop(*due) - 1));
            }
        }
    }

    // Returns the time of an earlier reminder, which may signal a workflow, or else `due_ms`.
    std::int64_t next_stop(std::int64_t due_ms)
    {
        std::int64_t next = due_ms;
        for (auto const& [key, row] : rows()) {
            if (row.next_reminder.millis() > now_ms() && !has_on_run(StoredGrain(key))) {
                next = std::min(next, row.next_reminder.millis());
            }
        }
        return next < due_ms && ++reminder_stops_ <= max_reminder_stops ? next : due_ms;
    }

    void send_next_input()
    {
        if (stopped_) {
            return;
        }
        ScriptInput const& input = script()[result_.progress.sent_inputs++];
        StoredGrain const grain(input.receiver);
        StoredMessage const message = *decode<StoredMessage>(input.message);
        LoadedMessage loaded;
        if (grain.type != nullptr) {
            loaded = load_message(host().runtime(), message, protocols_of(*grain.type->kind));
        }
        if (loaded.envelope != nullptr) {
            post(host().find(*grain.type, grain.name.key), loaded.envelope.release());
        } else if (result_.progress.unreadable_input.empty()) {
            result_.progress.unreadable_input = text_of_message(message);
        }
    }

    void write(LogLevel, std::string_view line) noexcept override
    {
        GrainActivation const* const grain = grain_of(current().cell);
        if (grain != nullptr && result_.defects.empty() &&
            line.find(refused_change_reason) != line.npos) {
            result_.defects.push_back(StoredGrain(name_of(*grain))
                                          .defect(DefectKind::refused_change,
                                                  std::string(line.substr(0, line.find('\n')))));
        }
    }

    void on_written(StoreKey const& key) override
    {
        if (!stopped_ &&
            tracer_.on_written(key, rows()[key], has_test_ended()) == replay_.stop_at) {
            stopped_ = tracer_;
            result_.snapshot.rows = rows();
            result_.snapshot.tables = rows_.tables().live;
            result_.snapshot.time_ms = now_ms();
        }
    }

    Replay const& replay_;
    std::int64_t const shift_ms_;
    std::uint64_t const max_turns_;
    int reminder_stops_ = 0;
    std::optional<LockstepThread> test_;
    std::optional<std::uint32_t> first_number_after_setup_; // of a cell
    std::set<std::uint32_t> halted_tasks_;
    std::set<StoreKey> taken_over_;         // the snapshot's grains, until they are loaded
    std::optional<WorkflowTracer> stopped_; // the tracer as it was at `Replay::stop_at`
    StepResult result_;
};

} // namespace

StepResult write_script(ProgramJob const& job, SimSettings const& settings, Options const& options)
{
    return (new ScriptWriting(settings, options))->run(job);
}

StepResult replay_script(StepRequest const& request, Snapshot const& snapshot,
                         ProgramJob const* job, Options const& options)
{
    return (new Replaying(request, options))->run(job, snapshot);
}

} // namespace janus::detail::rehearsal
