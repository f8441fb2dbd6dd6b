#pragma once
// TracedNode is a simulated node that notes what its workflows do, and which messages its grains
// get from outside. Its commits take no time, so that a restart does not shift a workflow against
// the messages of its test.

#include "message/observation/send_observer.hpp"
#include "sim/rehearsal/successor.hpp"
#include "sim/rehearsal/workflow_tracer.hpp"

namespace janus::detail::rehearsal {

class TracedNode : public Silence,
                   public Stores,
                   public StateObserver,
                   public ProgramListener,
                   public SendObserver {
protected:
    TracedNode(std::uint64_t seed, Options const& options, SimLimits limits);

    World& world() { return *world_; }
    GrainHost& host();
    Rows& rows() { return rows_.all(); }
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
    void on_restore(GrainContext const&, GrainState&, StoreRow const&) override {}
    void on_erase(GrainContext const&, std::string_view) override {}
    void on_end(GrainContext const&) override {}
    void on_activation(GrainActivation&) override {}
    void on_event(Cell&, std::string_view, Envelope const*) override {}

    MemoryRows rows_;
    ManualClock clock_;
    SimEvents events_;
    std::optional<World> world_;
};

/// Returns whether the cell runs a test or `main`.
bool runs_job(Cell const& cell);

} // namespace janus::detail::rehearsal
