#pragma once
// Extras: what only some actors need: a supervisor, links, monitors, a hook that interrupts the
// behaviour. Made when first needed; only the cell's own turn touches it.

#include <coroutine>
#include <exception>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <vector>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/values/exit_reason.hpp>
#include <janus/values/pid.hpp>

#include "actor/crash_report.hpp"
#include "actor/own_timers.hpp"
#include "actor/scope.hpp"
#include "actor/stop_grace.hpp"
#include "message/signal.hpp"
#include "scheduler/strand.hpp"

namespace janus::detail {

class Activation;

// Called when a monitored actor ends; empty means the hook on_down.
using DownHandler = std::function<Behaviour(Pid, ExitReason const&)>;

struct ColdState : Pooled {
    // The behaviour while something else runs in its place: a hook between messages, or a message
    // in the middle of one that waits.
    struct Interrupted {
        std::coroutine_handle<> root;
        Waiter* waiter = nullptr;
        std::coroutine_handle<> next;
        std::uintptr_t request = 0;
        std::uint8_t handled = 0;
        bool by_message = false;
        bool begun = false;     // the message has been taken
        bool untouched = false; // a grain's, see GrainActivation
    };

    // What each turn and each wait looks at comes first, to share its cache lines.
    Activation* grain = nullptr; // the cell belongs to a grain
    StrandRef strand;
    // Tasks: the nurseries open here, and what this cell is a task of.
    Scope* scopes = nullptr;
    std::shared_ptr<Cancellable> task;
    int shields = 0;                       // cleaning up: cancellation is not noticed
    std::uint16_t iterations = 0;          // of a turn, in place of the kind's; 0: the kind's
    bool ends_with_program = false;        // main: a signal to the program cancels it
    std::unique_ptr<StopGrace> stop_grace; // null: unlimited
    std::vector<Interrupted> interrupted;  // the innermost last
    // Requests of its own chain that came before it waited for their outcome.
    std::vector<Envelope*> pending_callbacks;
    Timer stop_limit; // for handling what is queued, then for on_stop

    Address supervisor;
    std::exception_ptr construction_failure;

    ExitReason exit_reason; // of the stop under way
    bool stop_requested = false;

    // By the monitor's number, so in the order they were made.
    struct Watched {
        Address target;
        DownHandler handler;
    };
    std::map<std::uint64_t, Address> monitors; // who is told of our end
    std::map<std::uint64_t, Watched> watching; // whose end we are told of
    std::vector<Address> links;
    bool traps_exits = false;

    // Ends of others that wait for the end of a message.
    struct Notice {
        Pid pid;
        ExitReason reason;
        DownHandler handler;
    };
    std::list<Notice> postponed;
    std::map<std::uint64_t, Notice> awaiting_marker; // not due yet; by the end marker's number
    Notice noticing;                                 // being told
    Address full_target; // overfilled by the last message; wait for room before the next

    std::uint64_t incarnation = 0; // counts those that have ended
    // Identifies the present incarnation to the functions that use its state. Made on demand.
    std::shared_ptr<void const> incarnation_token;
    bool awaits_token = false; // a cancel token may call back into this one
    OwnTimers timers;

    std::unique_ptr<CrashRecord> crashes;
    std::int64_t crash_window = 30'000; // milliseconds

    std::shared_ptr<Scope> loose_tasks; // spawned outside of any nursery
    Address acts_for;                   // a task speaks for the actor it was spawned by

    ColdState() = default;
    ColdState(ColdState const&) = delete;
    ColdState& operator=(ColdState const&) = delete;
};

// Grains and supervised actors: after a crash the next incarnation takes what waits in the mailbox.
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

// The frames of this cell are about to be destroyed: its tasks end first.
void end_tasks(ColdState& cold_state) noexcept;

inline ColdState& cold_state_of(Cell& cell)
{
    if (cell.cold_state == nullptr) {
        cell.cold_state = new ColdState;
    }
    return *cell.cold_state;
}

} // namespace janus::detail
