#pragma once
// The node with which a rehearsal traces workflows, so that it can compare what they do in two
// versions of a program.

#include <optional>
#include <variant>

#include <janus/detail/message/envelope.hpp>

#include "message/observation/simulation_observer.hpp"
#include "sim/rehearsal/successor.hpp"

namespace janus::detail::rehearsal {

/// WorkflowTracer keeps the trace of each workflow in a simulated node. It takes steps and posts
/// from the rows, so that an undone turn leaves nothing in a trace.
class WorkflowTracer {
public:
    /// Continues the traces that have led to these rows.
    void continue_from(Traces traces, Rows const& rows);

    /// Returns the handover point that this write is, if any. Ignores all grains but workflows.
    std::optional<HandoverPoint> on_written(StoreKey const& key, StoreRow const& row,
                                            bool has_test_ended);
    /// Counts a message that a grain is about to handle.
    void on_signal(StoreKey const& grain);
    /// Notes the result that the next write stores.
    void on_result(StoreKey const& grain, Action result);
    /// Adds what the grain's own turn has sent, or else one of its tasks or its effect.
    void add(StoreKey const& grain, Action action, bool is_from_turn);

    /// Returns true while an attempt at a `step.run` of the grain is in flight.
    bool runs_effect(StoreKey const& grain) const;
    bool runs_any_effect() const;
    /// Returns true while any workflow is at a `step.ask`.
    bool has_pending_call() const;
    bool has_ended_or_is_stuck(StoreKey const& grain) const;
    bool loops(StoreKey const& grain) const { return looping_.contains(grain); }
    bool has_loops() const { return !looping_.empty(); }
    /// Returns the earliest time at which a step ends or is tried again without a message.
    std::optional<std::int64_t> next_due_ms(std::int64_t horizon_ms) const;
    /// Counts the steps that all workflows have entered.
    std::uint64_t step_count() const { return step_count_; }

    /// Returns traces that have only their `visits`.
    Traces visits_so_far() const;
    /// Returns the traces for `continue_from`. Call it in a turn.
    Traces traces_so_far() const;
    /// Returns the traces with their fates. Call it in a turn.
    Traces final_traces(bool is_at_rest) const;

private:
    // A post is decoded only in the end, because a write need not happen in a turn.
    using Entry = std::variant<Action, StoredPost>;

    struct Instance {
        InstanceTrace trace;        // its `actions` are those before `continue_from`
        std::vector<Entry> entries; // these follow `trace.actions`
        std::vector<Action> unstored_sends;
        StoredWorkflow stored;
        PostNumber last_post = {};
        std::int64_t signals = 0; // since the present step was entered
        Action result;
    };

    void enter_step(Instance& instance, StoredWorkflow const& workflow, bool has_test_ended);
    bool waits_for_loop(StoreKey const& grain) const;

    std::map<StoreKey, Instance> instances_;
    std::set<StoreKey> looping_;
    std::uint64_t step_count_ = 0;
};

/// Returns whether this program has the grain's type, and that type has `on_run`.
bool has_on_run(StoredGrain const& grain);

/// TracedNode is a simulated node that notes what its workflows do, and which messages its grains
/// get from outside. Its commits take no time, so that a restart does not shift a workflow against
/// the messages of its test.
class TracedNode : public StepNode, public SendObserver {
protected:
    TracedNode(std::uint64_t seed, Options const& options, SimLimits limits);

    std::uint64_t turns() const { return events_.turns(); }
    /// Returns the time since 1970.
    std::int64_t now_ms() { return clock_.wall_nanoseconds() / 1'000'000; }
    /// Advances the clock, as if the node had been suspended until then.
    void jump_to(std::int64_t time_ms);
    /// Runs the node until it has nothing to do at `time_ms`, or until `is_done` returns true.
    void run_until(std::int64_t time_ms, std::function<bool()> is_done);
    /// Returns the grain to which the cell belongs, also as a task or an effect.
    std::optional<StoreKey> grain_behind(Cell const& cell);

    virtual void on_written(StoreKey const& key) = 0;
    bool try_intercept(Cell& sender, Address to, Envelope& message) noexcept override;

    WorkflowTracer tracer_;
    std::vector<ScriptInput> inputs_; ///< The messages that grains have got from outside.

private:
    class ObservedRows;

    StoreKey key_of(Address grain);
    void add_input(Cell const* sender, Address to, Envelope& message);
    void add_to_trace(Cell const& sender, StoreKey const& workflow, Address to, Envelope& message);

    void standard(std::string_view text) override;
    void on_request(Cell& sender, std::string const& title, std::string_view content) override;
    void on_message(Cell& receiver, Envelope const& envelope) override;
    void on_commit(GrainContext const& grain, GrainState& state, Commit const&, Occasion) override;
    std::unique_ptr<Store> open(std::string const&, std::string const&) override;
};

/// Returns whether the cell runs a test or `main`.
bool runs_job(Cell const& cell);

} // namespace janus::detail::rehearsal
