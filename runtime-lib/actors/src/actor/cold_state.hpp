#pragma once
// ColdState holds what only some actors need, such as a supervisor, links, monitors and interrupted
// coroutines. It is allocated on first use, and only the cell's own turn touches it.

#include <coroutine>
#include <exception>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <vector>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/actor/recursive_call.hpp>
#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/option.hpp>
#include <janus/values/exit_reason.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/time_values.hpp>

#include "actor/child_home.hpp"
#include "actor/crash_report.hpp"
#include "actor/incarnation_resources.hpp"
#include "actor/linked_actors.hpp"
#include "actor/scope.hpp"
#include "actor/stop_grace.hpp"
#include "message/call_chain.hpp"
#include "message/signal.hpp"
#include "scheduler/strand.hpp"

namespace janus::detail {

class Activation;
class TaskEffects;

// Called when a monitored actor ends. An empty handler selects the hook on_down.
using DownHandler = std::function<Behaviour(Pid, ExitReason const&)>;

struct ColdState : Pooled {
    // The saved state of a behaviour that is interrupted by a hook between messages, or by an
    // interleaved message.
    struct Interrupted {
        std::coroutine_handle<> root;
        Waiter* waiter = nullptr;
        std::coroutine_handle<> next;
        std::uintptr_t request = 0;
        std::uint8_t handled = 0;
        bool by_message = false;
        bool begun = false;     // the interleaved message has been taken
        bool untouched = false; // the result of Activation::begin_interleaved
    };

    // The fields that every turn and every wait reads come first, so that they share cache lines.
    Activation* grain = nullptr; // set if the cell belongs to a grain
    StrandRef strand;
    // The stack of open nurseries, and the record of the task that runs in this cell, if any.
    Scope* scopes = nullptr;
    std::shared_ptr<Cancellable> task;
    std::shared_ptr<TaskEffects> task_effects; // set if that task belongs to a grain
    int shields = 0;                           // number of Shield objects, which hide cancellation
    std::uint16_t iterations = 0;              // per turn; 0 selects the limit of the ActorKind
    bool ends_with_program = false;            // set for `main`, which SIGINT and SIGTERM cancel
    std::unique_ptr<StopGrace> stop_grace;     // null until a stop is announced
    std::vector<Interrupted> interrupted;      // the innermost last
    // Reentrant requests from the actor's own call chain that arrived before it began to wait.
    std::vector<Envelope*> pending_callbacks;
    Timer stop_limit; // limits first the draining of the mailbox, then on_stop

    RecursiveCalls recursive_calls;

    Address supervisor;
    std::unique_ptr<ChildHome> home; // null unless this child is meant for another node
    std::exception_ptr construction_failure;

    ExitReason exit_reason; // the reason of the stop in progress
    bool stop_requested = false;
    bool has_crashed = false; // from before `on_crash` until the incarnation has ended

    // The maps below are keyed by monitor number, so they iterate in order of creation.
    struct Watched {
        Address target;
        DownHandler handler;
    };
    std::map<std::uint64_t, Address> monitors; // the actors that monitor this actor
    std::map<std::uint64_t, Watched> watching; // the actors that this actor monitors
    LinkedActors links;
    bool traps_exits = false;
    bool awaits_token = false; // a CancelToken may call back into this cell

    // A notification that another actor has ended. It is delivered between two messages.
    struct Notice {
        Pid pid;
        ExitReason reason;
        DownHandler handler;
    };
    std::list<Notice> postponed;                     // ready to be delivered
    std::map<std::uint64_t, Notice> awaiting_marker; // keyed by the number of the end marker
    Notice noticing;                                 // being delivered
    // Overfilled by the last handler; wait for its capacity before the next message
    Address full_target;
    // A request to one of this cell's callers, until whose reply the cell does not pause
    SharedRequest blocked_request;

    std::uint64_t incarnation = 0; // the number of incarnations that have ended
    // Identifies the present incarnation to the functions that use its state. Made on demand.
    std::shared_ptr<void const> incarnation_token;
    IncarnationResources resources;

    std::unique_ptr<CrashRecord> crashes;
    std::int64_t crash_window = 30'000; // milliseconds

    // The SQL transactions that this cell or the spawner of its task has begun; see `SqlScope`.
    std::shared_ptr<void const> sql_transactions;

    std::shared_ptr<Scope> loose_tasks; // the tasks spawned outside any nursery
    Address acts_for;                   // for a task, the actor that spawned it

    // While it has a value, each verified token lowers it to the time at which that token expires.
    Option<Timestamp> token_expiry;

    ColdState() = default;
    ColdState(ColdState const&) = delete;
    ColdState& operator=(ColdState const&) = delete;
};

// Returns true for grains and supervised actors, whose next incarnation takes over the mailbox.
inline bool comes_back(Cell const& cell) noexcept
{
    return cell.cold_state != nullptr &&
           (cell.cold_state->grain != nullptr || cell.cold_state->supervisor.cell != nullptr);
}

inline bool has_notices(ColdState const& cold_state) noexcept
{
    return !cold_state.postponed.empty() || !cold_state.awaiting_marker.empty();
}

inline bool is_interleaved(ColdState const& cold_state) noexcept
{
    return !cold_state.interrupted.empty() && cold_state.interrupted.back().by_message;
}

// Ends the cell's tasks and its recursive calls. Call it before its root coroutine is destroyed.
void end_tasks_and_calls(ColdState& cold_state) noexcept;

inline ColdState& cold_state_of(Cell& cell)
{
    if (cell.cold_state == nullptr) {
        cell.cold_state = new ColdState;
    }
    return *cell.cold_state;
}

} // namespace janus::detail
