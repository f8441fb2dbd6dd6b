#pragma once
// A Segment is one call of the generated `janus_resume`. If the step has its outcome, the call is
// an atomic turn that leads to the next step. Otherwise it is a probe, which changes no variable,
// and only yields the step's closure or evaluates its condition. Only the grain's turns use it.

#include <exception>
#include <functional>

#include "message/effect_buffer.hpp"
#include "workflows/workflow_instance.hpp"

namespace janus::detail {

/// Thrown by `workflow_stuck` and `workflow_deferred_failed`.
struct WorkflowStuck {
    std::string reason;
    StuckCause cause = StuckCause::code;
};

// A segment also keeps track of the variables and deferred blocks that the instance has. Generated
// code does not report its declarations. They follow from the tables of the two steps, because each
// variable that the second step needs is either needed by the first or declared in between.
class Segment : public Pooled {
public:
    /// `assign_input` is set if `Start` has yet to be committed.
    Segment(GrainActivation& grain, WorkflowInstance& workflow, std::function<void()> assign_input);

    /// Runs the program's code.
    Task<> run();
    /// Called when the turn has been kept or undone. After a panic, the workflow is stuck.
    void finish(std::exception_ptr const& failure);
    /// Fails the replies that were waiting for the same commit, because the incarnation has ended.
    void abort(AskError const& error) { earlier_effects_.drop(error); }

    bool is_probe() const { return before_.step.phase != StepPhase::ended; }
    /// Returns true until a segment that is not a probe has entered a step, has returned to
    /// waiting for its condition, or has ended the workflow.
    bool has_outcome() const;
    WorkflowInstance& workflow() const { return workflow_; }

    /// Implements `workflow_position`.
    std::size_t choose_position();
    /// Enters the step with this name in the source, or enters the present step again. `details`
    /// has the members that depend on its arguments. Returns false if the step has failed at once.
    bool enter(std::string_view name, StoredStep details);
    /// Implements `workflow_defer`.
    void register_block(std::string_view name);
    /// Returns whether the instance has registered the block. Throws WorkflowStuck if it has, but
    /// lacks a variable of the block.
    bool prepare_block(std::string_view name);

    std::unique_ptr<StepEffect> effect; ///< The closure that the code has offered, if any.
    bool has_repeated = false;    ///< The code has ended an iteration of a `loop` or a `while`.
    bool checks_encoding = false; ///< A state that cannot be stored then counts as a panic.

private:
    StoredWorkflow const& stored() const { return workflow_.stored(); }
    void open_scope();
    DeferredBlock const& block_named(std::string_view name) const;
    bool is_registered(DeferredBlock const& block) const;
    bool is_pending(WorkflowStep const& step, std::string_view deferred_step) const;
    bool has_value(String const& name) const;
    template <class Place> void require_variables(Place const& place);
    void define(std::string_view name);
    void close_scope(WorkflowStep const* next);
    CodeHashes hashes_at(WorkflowStep const& step) const;
    void record_progress();
    void check_result() const;
    void get_stuck(std::exception_ptr const& failure);

    GrainActivation& grain_;
    GrainState& state_;
    WorkflowType const& type_;
    WorkflowInstance& workflow_;
    StoredWorkflow const before_; // the row may not have it yet
    std::uint32_t const resets_before_;
    std::function<void()> const assign_input_;
    EffectBuffer earlier_effects_;       // undoing the turn must not drop them
    WorkflowStep const* step_ = nullptr; // at which the segment has begun, or null before the first
    WorkflowStep const* entered_ = nullptr;
    bool restarts_ = false;
    Proof proof_ = Proof::as_running;
};

} // namespace janus::detail
