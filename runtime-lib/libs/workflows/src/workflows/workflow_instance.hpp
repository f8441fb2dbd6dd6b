#pragma once
// WorkflowInstance has the transitions of a StoredWorkflow. It runs none of the program's code.
// Only the turns of an active grain use it.

#include "activation/grain_activation.hpp"
#include "observe/metrics.hpp"
#include "seams/limited_warnings.hpp"
#include "workflows/stored_workflow.hpp"

namespace janus::detail {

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

class WorkflowInstance {
public:
    explicit WorkflowInstance(GrainActivation& grain);

    WorkflowField& field() const { return field_; }
    StoredWorkflow const& stored() const { return field_.stored(); }
    WorkflowFields object_fields() const;
    /// Copies the status, the step and the error to the grain's object.
    void update_columns() const;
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
    void start();
    void cancel();
    /// Applies a `WorkflowCommand::Action`, and returns whether that was possible.
    bool handle_command(std::uint8_t action);
    void on_reply(PostNumber call, TurnOutcome const& outcome);
    /// Notes whether a child has accepted its `Start`, if that is what the post is.
    void on_receipt(PostNumber number, TurnOutcome const& outcome);
    /// Returns false if the notice is not about a join.
    bool on_notice(StoredMessage const& notice);

    // -- Segments

    /// Returns false if the step has failed at once, because the workflow is cancelled.
    bool enter(StoredStep step);
    /// Gives the present step the arguments that a retry has evaluated. Returns false if they do
    /// not allow another attempt, and the step has therefore ended.
    bool enter_again(StoredStep step);
    /// Logs that the instance has left the step although it may not be a whole run of one version.
    void report_missing_proof(StoredStep const& step) const;
    void call(StoredPost post);
    void join(GrainId const& child);
    void end_step(StepOutcome outcome);
    /// Takes back the success of a condition that is no longer true. The step waits again, unless
    /// the workflow has been cancelled meanwhile.
    void reopen_condition();
    /// Throws WorkflowStuck if the loop that is about to repeat keeps ignoring a cancellation. Call
    /// it at most once in a segment, before the next step is entered.
    void check_repetition();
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
    void count_attempt();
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
