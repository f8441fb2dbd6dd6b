#pragma once
// Checks observes all nodes of a simulated world and forwards each event to the checks in this
// folder, one for each invariant in docs/internals/simulator.md. The checks know nothing about the
// program, and keep their own records instead of trusting the code under test.

#include <map>

#include "message/observation/simulation_observer.hpp"
#include "sim/checks/grain_checks.hpp"
#include "sim/checks/message_checks.hpp"
#include "sim/checks/reference_model.hpp"
#include "sim/checks/state_check.hpp"
#include "sim/sim_history.hpp"

namespace janus::detail {

class HandlerCrashes;

class Checks final : public SimulationObserver {
public:
    explicit Checks(Verdict& verdict)
        : order(verdict), commits(verdict), backpressure(verdict), progress(verdict),
          activations(verdict), groups(verdict), sessions(verdict), monitors(verdict),
          verdict_(verdict)
    {}

    void reports(Cell& cell, std::string_view event, Envelope const* message) override;
    void departs(Crossing const& message) override
    {
        monitors.departs(message.envelope, order.departs(message));
    }
    void arrives(Crossing const& message) override;
    void overtakes(Envelope const& envelope) override { order.overtakes(envelope); }
    void takes(Cell& cell, Envelope const& envelope) override;
    void drops(Envelope const& envelope) override;
    void denies_execution(Cell& cell, ReplySlot const& request) override
    {
        executions_.denies(cell, request);
    }
    void spawns(Cell const& parent, Cell const& child, bool is_actor) override;
    void serves(Cell const& task, ServedRequest const& request) override;
    void responds(Cell const& task) override;
    void wakes(GrainActivation& grain) override;
    void writes(GrainActivation& grain, std::uint64_t write_id) override;
    void reminds(GrainActivation& grain, std::int64_t due) override
    {
        progress.reminds(grain, due);
    }
    void expires(Cell& grain, std::string_view what, Timestamp end) override;
    std::uint64_t home_forwards(Runtime const& node, std::string_view group) override
    {
        return groups.home_forwards(node, group);
    }
    void member_starts(Runtime const& node, std::uint64_t member) override
    {
        groups.member_starts(node, member);
    }
    void member_receives(Runtime const& node, std::uint64_t member, std::uint64_t stamp) override
    {
        groups.member_receives(node, member, stamp);
    }
    void restores_session(GrainActivation& grain, std::string_view bytes) override
    {
        sessions.restores(grain, bytes);
    }
    void changes_session(GrainActivation& grain, std::string_view bytes) override
    {
        sessions.changes(grain, bytes);
    }
    void loses_session(std::string const& key, NodeId primary, NodeId backup) override
    {
        sessions.loses(key, primary, backup);
    }
    void contains_panic(std::string_view report) override;
    void supervises(Cell& cell, SupervisorRules const& rules,
                    std::vector<ChildRules> children) override;
    void supervisor_event(Cell& cell, TraceEvent const& event, bool is_grain) override;
    void resets_start_limit(Cell& cell, std::string_view child, std::int64_t limit) override;

    /// These are public because World also reports events to them.
    OrderCheck order;
    CommitCheck commits;
    BackpressureCheck backpressure;
    ProgressCheck progress;
    ActivationCheck activations;
    GroupCheck groups;
    SessionCheck sessions;
    MonitorCheck monitors;
    StateCheck states{[this](std::string what) { verdict_.record_violation(std::move(what)); }};
    ProgramListener* listener = nullptr;
    HandlerCrashes* handler_crashes = nullptr;

private:
    Verdict& verdict_;
    ExecutionCheck executions_{verdict_};
    TimeCheck times_{verdict_};
    std::map<Cell const*, ReferenceModel> supervisors_;
};

} // namespace janus::detail
