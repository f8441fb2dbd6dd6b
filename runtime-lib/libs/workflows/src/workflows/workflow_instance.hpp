#pragma once
// WorkflowInstance has the transitions of a StoredWorkflow. It runs none of the program's code.
// Only the turns of an active grain use it.

#include "activation/grain_activation.hpp"
#include "observe/metrics.hpp"
#include "seams/limited_warnings.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail {

/// Counts the events of a node's workflows. Any thread may use it.
struct WorkflowMetrics {
    explicit WorkflowMetrics(MetricFamily::Registry& registry);

    CounterMetric<2> events; ///< by type and event
};

/// Each kind of warning has its own limit, so that a flood of attempts hides no other warning.
struct WorkflowWarnings {
    explicit WorkflowWarnings(Log& log)
        : failed_attempts(log), failed_workflows(log), missing_proofs(log)
    {}

    LimitedWarnings failed_attempts;
    LimitedWarnings failed_workflows;
    LimitedWarnings missing_proofs;
    std::atomic<std::int64_t> missing_proof_count{0};
};

/// Each method changes the grain's WorkflowField in memory, and the next commit stores the change.
class WorkflowInstance {
public:
    explicit WorkflowInstance(GrainActivation& grain);

    WorkflowField& field() const { return field_; }
    StoredWorkflow const& stored() const { return field_.stored(); }
    WorkflowFields object_fields() const;
    /// Copies the status, the step and the error to the grain's object.
    void update_columns() const;
    /// Returns the wall time in milliseconds since 1970.
    std::int64_t now() const { return wall_milliseconds(grain_.cell()); }
    Timestamp exact_now() const { return wall_time(grain_); }
    /// Returns the stored due time of a wait that ends at `end`, or at once if that has passed.
    std::int64_t due_time_for(Timestamp end) const
    {
        return end <= exact_now() ? exact_now().millis() : millis_rounded_up(end);
    }
    bool is_due() const;
    bool has_full_outbox() const;
    /// Returns true while the post of the present step is in the outbox.
    bool has_pending_call() const;

    // -- Messages
    /// Begins the run, unless the workflow has already started or ended.
    void start();
    /// Ends a waiting step with `Cancelled`. A step in flight or in deferred code runs to its end.
    void cancel();
    /// Applies a `WorkflowCommand::Action`, and returns whether that was possible.
    bool handle_command(std::uint8_t action);
    /// Ends `step.ask` with the outcome, if `call` is the post of the present step.
    void on_reply(PostNumber call, TurnOutcome const& outcome);
    /// Notes whether a child has accepted its `Start`, if that is what the post is.
    void on_receipt(PostNumber number, TurnOutcome const& outcome);
    /// Returns false if the notice is not about a join.
    bool on_notice(StoredMessage const& notice);

    // -- Segments

    /// Leaves the present step and enters the next. Returns false if that has failed at once,
    /// because the workflow is cancelled.
    bool enter(StoredStep step);
    /// Gives the present step the arguments that a retry has evaluated. Returns false if they do
    /// not allow another attempt, and the step has therefore ended.
    bool enter_again(StoredStep step);
    /// Logs that the instance has left the step although it may not be a whole run of one version.
    void report_missing_proof(StoredStep const& step) const;
    /// Adds the post of the present `step.ask` or `step.join` to the outbox.
    void call(StoredPost post);
    /// Asks the child for a notice of its result. Panics if the child is this workflow.
    void join(GrainId const& child);
    /// Gives the present step its outcome, which makes the next segment due.
    void end_step(StepOutcome outcome);
    /// Takes back the success of a condition that is no longer true. The step waits again, unless
    /// the workflow has been cancelled meanwhile.
    void reopen_condition();
    /// Throws WorkflowStuck if the loop that is about to repeat keeps ignoring a cancellation. Call
    /// it at most once in a segment, before the next step is entered.
    void check_repetition();
    /// Ends the workflow, with success if there is no error.
    void finish(Option<Error> error);
    /// Pauses the workflow after a segment has been undone.
    void get_stuck(std::string_view reason, StuckCause cause = StuckCause::code);

    // -- Between turns

    /// Ends a call or a join whose post has become a dead letter, for example in a version without
    /// `on_run`, and a join whose child has refused its `Start`. A call fails with `NodeLost` if a
    /// repair of a row has lost its reply.
    void recover_call();
    /// Reminds the child of this parent, because a repair may have replaced the child's row.
    void repeat_join();
    /// Counts the next attempt at `step.run`, which is then in flight.
    void count_attempt();
    /// Ends the step, or schedules another attempt if this one has failed and more are allowed.
    void end_attempt(StepOutcome outcome);
    /// Ends an attempt whose process has stored no outcome.
    void lose_attempt();
    /// Begins the next try of a stuck workflow.
    void resume(bool is_by_operator = false);
    /// Posts the result of a workflow that has ended to as many joiners as the outbox can take.
    void notify_joiners();

private:
    void count(std::string_view event) const;
    void warn(LimitedWarnings WorkflowWarnings::* kind, std::string const& line) const;
    void trace_wait() const;
    /// Returns true if the failed step may have had its effect, and must not have it twice.
    bool needs_operator() const;
    /// Removes a dead letter, and returns its outcome if there is one with this number.
    Option<TurnOutcome> take_dead_letter(PostNumber number);
    /// Removes the dead letters of `Start` for a child, and returns the outcome of the latest.
    Option<TurnOutcome> take_dead_starts(GrainId const& child);
    /// Returns why the present join must not take the result of its child, if there is a reason.
    Option<TurnOutcome> take_refusal_of_join();
    void on_join(JoinNotice const& join, bool is_repeated);

    GrainActivation& grain_;
    WorkflowField& field_;
};

} // namespace janus::detail
