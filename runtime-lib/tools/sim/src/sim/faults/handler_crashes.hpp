#pragma once
// The node that runs a test cannot crash, but it also runs the test's HTTP handlers. HandlerCrashes
// therefore treats those handlers, and the tasks and actors that they start, as a node of their own
// that hosts no grains. See docs/internals/simulator.md. It is not thread-safe.

#include <functional>
#include <map>
#include <memory>
#include <string>
#include <vector>

#include <janus/detail/seams/net.hpp>

#include "message/observation/simulation_observer.hpp"
#include "sim/faults/fault_plan.hpp"

namespace janus::detail {

class HandlerCrashes final : public SendObserver {
public:
    /// Receives a sentence that describes a crash.
    using Report = std::function<void(std::string)>;

    /// Crashes the handlers of `node` at the steps that `schedule` names.
    HandlerCrashes(Runtime& node, FaultSchedule const& schedule, Report report);

    /// Returns how often the handlers have passed each site.
    StepCounts const& step_counts() const noexcept { return counts_; }

    /// These receive the events of the same names from the `SimulationObserver`.
    void spawns(Cell const& parent, Cell const& child, bool is_actor);
    void serves(Cell const& task, ServedRequest const& request);
    void responds(Cell const& task);
    void takes(Cell const& cell, Envelope const& message);
    void drops(Envelope const& message) { delegated_.erase(&message); }

    /// Call these two around each turn of any cell.
    void before_turn(Cell const& cell);
    void after_turn();

    bool try_intercept(Cell& sender, Address to, Envelope& message) noexcept override;
    void on_request(Cell& sender, std::string const& title, std::string_view content) override;

private:
    enum class Moment : std::uint8_t { resumes, sends, waits, responds };

    // A crash dooms all work for the present requests. Nothing of doomed work reaches a grain, but
    // it may continue for a while, so that it leaves the actors of the test in a consistent state.
    enum class Fate : std::uint8_t { alive, doomed, killed };

    // A cell that works for a request: the task of a connection, a cell that such a task has
    // started, an actor of the test that has got a message from one of those cells, or its task.
    struct Victim {
        Address address;
        Address parent = {};          // is set only for a task that a victim has started
        std::uint32_t connection = 0; // the number of the connection's task
        std::string request = {};     // such as `PUT /users/7`
        std::string last_effect = {};
        std::uint64_t effect_count = 0;
        Address asked_actor = {}; // the receiver of the last `ask`, if it outlasts a crash
        std::uint64_t doomed_ask_count = 0;
        bool is_spawned_actor = false; // true for the tasks of such an actor too
        // The test may still need this cell, so a crash ends only work that has had an effect. Of
        // an actor, that is only the present message.
        bool is_kept = false;
        bool is_busy = true; // false while the cell works for no request
        Fate fate = Fate::alive;
    };
    // A message from a victim to an actor that outlasts a crash.
    struct Delegation {
        Address receiver;
        std::string request;
        Fate fate = Fate::alive;
    };
    // A message of a doomed cell. Dropping it fails its reply, which the sender must not see.
    struct LostMessage {
        Address sender;
        Envelope* envelope;
    };

    Victim* find_victim(Address address);
    Victim* find_victim(Cell const& cell) { return find_victim(address_of(cell)); }
    void delegate(Victim& sender, Address to, Envelope const& message);
    void keep_actors_of(std::uint32_t connection);
    void pass(Victim const& victim, Moment moment);
    void crash(std::string const& request);
    bool awaits_kept_actor(Victim const& victim);
    bool must_die(Victim const& victim);
    // Call it only between two turns.
    void kill_doomed_cells();
    void kill(Victim& victim);
    void end_message(Cell& actor);

    Runtime& node_;
    Report const report_;
    std::vector<HandlerStep> fatal_steps_;
    StepCounts counts_;
    std::map<std::uint32_t, Victim> victims_; // by the number of the cell
    std::map<Envelope const*, Delegation> delegated_;
    std::vector<std::weak_ptr<Stream>> connections_;
    std::vector<LostMessage> lost_messages_;
    Address running_;                       // the victim whose turn it is, if any
    std::uint64_t effects_before_turn_ = 0; // of that victim
};

} // namespace janus::detail
