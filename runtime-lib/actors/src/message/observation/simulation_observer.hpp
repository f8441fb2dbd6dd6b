#pragma once
// What the simulator can see of the runtime. A real run has none of these observers.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <vector>

#include <fmt/format.h>

#include <janus/detail/message/address.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/text/text.hpp>
#include <janus/values/time_values.hpp>

#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus {
struct TraceEvent;
}

namespace janus::detail {

class GrainActivation;
class Runtime;
class Stream;
struct ChildRules;
struct ReplySlot;
struct SupervisorRules;

// A message between two nodes, as the sending or the receiving node sees it.
struct Crossing {
    NodeId from;
    NodeId to;
    Address receiver;
    Envelope const& envelope;
    std::string_view bytes;
    bool is_transferred; // see MessageHead
};

// An HTTP request that a handler of the program is about to get.
struct ServedRequest {
    std::string_view method;
    std::string_view path;
    std::shared_ptr<Stream> connection;
};

// A SimulationObserver is notified of what the runtime does, so that the simulator can check
// invariants for any program. A real run has none. Local messages reach it through the Observer,
// which avoids a second check per message. It is called in the turn of the actor concerned.
class SimulationObserver {
public:
    // Adds an event other than a message to the history of a failure. `event` continues a sentence
    // that begins with the actor's name, and is followed by `message` unless that is null.
    virtual void reports(Cell& cell, std::string_view event, Envelope const* message) = 0;

    // -- messages

    // Called when a message leaves for another node, and when it arrives there.
    virtual void departs(Crossing const& message) = 0;
    virtual void arrives(Crossing const& message) = 0;
    // Called for a `@reentrant` request, which may overtake queued messages.
    virtual void overtakes(Envelope const& envelope) = 0;
    virtual void takes(Cell& cell, Envelope const& envelope) = 0;
    virtual void drops(Envelope const& envelope) = 0;
    // Called when a request gets an error that says "not executed", in any turn of `cell`.
    virtual void denies_execution(Cell& cell, ReplySlot const& request) = 0;

    // -- actors and tasks
    // Called before a new cell runs any code. The parent of a task is the owner of its group.
    virtual void spawns(Cell const& parent, Cell const& child, bool is_actor) = 0;

    // -- HTTP servers
    virtual void serves(Cell const& task, ServedRequest const& request) = 0;
    // Called when the task has written the whole response.
    virtual void responds(Cell const& task) = 0;

    // -- grains

    // Called when a grain is activated, and when it writes to the store.
    virtual void wakes(GrainActivation& grain) = 0;
    virtual void writes(GrainActivation& grain, std::uint64_t write_id) = 0;
    // Called when a reminder fires. `due` is in milliseconds since 1970.
    virtual void reminds(GrainActivation& grain, std::int64_t due) = 0;
    // Called when a grain discards `what`, such as "the state", which had to last until `end`.
    virtual void expires(Cell& grain, std::string_view what, Timestamp end) = 0;

    // -- groups. A member is identified by its node and the number of its monitor.
    // Called when a home adds a message to its sequence. Returns a stamp that identifies it.
    virtual std::uint64_t home_forwards(Runtime const& node, std::string_view group) = 0;
    // Called when a member has joined, and when it is given a `Gap`.
    virtual void member_starts(Runtime const& node, std::uint64_t member) = 0;
    virtual void member_receives(Runtime const& node, std::uint64_t member,
                                 std::uint64_t stamp) = 0;

    // -- sessions. The bytes are empty if the session starts from its defaults.
    virtual void restores_session(GrainActivation& grain, std::string_view bytes) = 0;
    virtual void changes_session(GrainActivation& grain, std::string_view bytes) = 0;
    // Called when neither of the nodes that the row names has returned a copy.
    virtual void loses_session(std::string const& key, NodeId primary, NodeId backup) = 0;

    // -- panics
    // Called with the report of a panic that must fail the test although it has crashed no actor,
    // such as one in a task that can no longer be awaited.
    virtual void contains_panic(std::string_view report) = 0;

    // -- supervisors

    // Called when a supervisor begins, with the policies against which its events are checked.
    virtual void supervises(Cell& cell, SupervisorRules const& rules,
                            std::vector<ChildRules> children) = 0;
    // `is_grain` describes the child that the event names.
    virtual void supervisor_event(Cell& cell, TraceEvent const& event, bool is_grain) = 0;
    // Called when the start timeout of a child pauses or begins again. `limit` is in milliseconds.
    virtual void resets_start_limit(Cell& cell, std::string_view child, std::int64_t limit) = 0;

protected:
    ~SimulationObserver() = default;
};

/// Lets a feature explain in the simulator's history why an actor's code runs, or why it does not.
/// Calls `describe` only in a simulation; see `SimulationObserver::reports`.
template <class F> void add_to_history(Cell& cell, F describe, Envelope const* message = nullptr)
{
    if (SimulationObserver* const observer = cell.runtime->sim_observer()) [[unlikely]] {
        observer->reports(cell, describe(), message);
    }
}

/// Records that the actor is about to handle the end of an actor that it watches.
inline void add_down_to_history(Cell& cell, Pid ended, ExitReason const& reason)
{
    add_to_history(cell, [&] {
        return fmt::format("learns that {} is down: {}", to_text(ended).view(),
                           reason.to_text().view());
    });
}

// A SendObserver in a slot of the runtime learns who sends what, so that a rehearsal can compare
// what two versions of a workflow do, and the simulator can crash a handler between two sends. A
// real run has none. Messages reach the observer only while the node is tracing, because the fast
// path of a send thus needs no further check.
class SendObserver {
public:
    /// Called in the sender's turn for each `send` and `ask`. If it returns true, the observer has
    /// taken the envelope, and the message is not delivered.
    virtual bool try_intercept(Cell& sender, Address to, Envelope& message) noexcept = 0;
    /// Called before a request to another server. Only `title` may be shown, because `content` may
    /// hold secrets.
    virtual void on_request(Cell& sender, std::string const& title, std::string_view content) = 0;

    /// Returns the observer of the running turn, or null.
    static SendObserver* of_this_turn() noexcept
    {
        Current const& turn = current();
        return turn.spans != nullptr && turn.cell != nullptr
                   ? turn.cell->runtime->find<SendObserver>()
                   : nullptr;
    }

protected:
    ~SendObserver() = default;
};

} // namespace janus::detail
