#pragma once
// The state that only some actors need, and its parts: the node of a supervised child, the
// resources of an incarnation, and the set of linked actors.

#include <algorithm>
#include <coroutine>
#include <cstddef>
#include <cstdint>
#include <exception>
#include <functional>
#include <list>
#include <map>
#include <memory>
#include <set>
#include <utility>
#include <vector>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/actor/recursive_call.hpp>
#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/option.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/time_values.hpp>

#include "actor/cancellation.hpp"
#include "actor/failure.hpp"
#include "message/call_chain.hpp"
#include "message/node_directory.hpp"
#include "message/signal.hpp"
#include "scheduler/scheduler.hpp"
#include "seams/threshold.hpp"

namespace janus::detail {

// -- the node of a supervised child

// ChildHome records the node that was chosen for a supervised child. It belongs to the child's
// cell and outlives the incarnations, so that a restart finds the mailbox on that node again.
class ChildHome {
public:
    explicit ChildHome(NodeId its_node) : node(its_node) {}
    virtual ~ChildHome() = default;
    ChildHome(ChildHome const&) = delete;
    ChildHome& operator=(ChildHome const&) = delete;

    NodeId const node; // 0 while the child has no node
};

// -- the resources of an incarnation

// Something that ends with the incarnation that has set it up, such as a timer or a link.
class IncarnationResource {
public:
    IncarnationResource() = default;
    IncarnationResource(IncarnationResource const&) = delete;
    IncarnationResource& operator=(IncarnationResource const&) = delete;
    virtual ~IncarnationResource() = default;

    /// Ends the resource, because its incarnation has ended with `reason`.
    virtual void end(ExitReason const& reason) noexcept = 0;
    /// Returns whether the resource has ended by itself, like a timer whose message was handled.
    virtual bool has_ended() const noexcept = 0;
};

// IncarnationResources tracks what one incarnation of a grain or supervised actor has set up and
// the next incarnation must not inherit, such as the timers that send to the actor itself. All of
// it ends with a crash, a restart, a deactivation or a migration. Use it only in the actor's turns.
class IncarnationResources {
public:
    void add(std::unique_ptr<IncarnationResource> resource)
    {
        if (resources_.size() >= next_sweep_) {
            std::erase_if(resources_, [](auto const& known) { return known->has_ended(); });
            // Sweeping only when the list has doubled keeps `add` at amortised constant time.
            next_sweep_ = std::max(2 * resources_.size(), CoreThresholds::min_resources_to_sweep());
        }
        resources_.push_back(std::move(resource));
    }
    bool have_ended() const noexcept
    {
        return std::ranges::all_of(resources_, [](auto const& one) { return one->has_ended(); });
    }
    void end_all(ExitReason const& reason) noexcept
    {
        for (auto const& resource : std::exchange(resources_, {})) {
            resource->end(reason);
        }
    }

private:
    std::vector<std::unique_ptr<IncarnationResource>> resources_;
    std::size_t next_sweep_ = CoreThresholds::min_resources_to_sweep();
};

/// Adds a resource to the present incarnation of `actor`, in that actor's turn and after all
/// signals that were posted to it before. Any thread may call it.
void post_resource(Address actor, std::unique_ptr<IncarnationResource> resource);

/// Makes a one-way message that the cell's actor sends to itself end with the present incarnation,
/// as the message of a timer does. The envelope must not have been delivered yet.
void bind_message_to_incarnation(Cell& cell, Envelope& envelope);

// -- links

// LinkedActors is the set of actors that are linked to one actor. One actor may be linked to many
// thousands, so the set is a tree. It occupies a single pointer while it is empty, because most
// actors and grains have no links. It is not thread-safe.
class LinkedActors {
public:
    bool empty() const noexcept { return actors_ == nullptr; }
    bool contains(Address actor) const { return !empty() && find(actor) != actors_->end(); }

    /// Adds the actor, unless it is already in the set.
    void add(Address actor)
    {
        if (empty()) {
            actors_ = std::make_unique<Actors>();
        }
        if (!contains(actor)) {
            actors_->emplace(actor.number, actor);
        }
    }
    /// Removes the actor, and returns whether it was in the set.
    bool remove(Address actor)
    {
        if (!contains(actor)) {
            return false;
        }
        actors_->erase(find(actor));
        if (actors_->empty()) {
            actors_.reset();
        }
        return true;
    }
    /// Empties the set, and calls `visit` for each former member in the order of their numbers.
    template <class F> void remove_each(F visit)
    {
        if (std::unique_ptr<Actors> const former = std::move(actors_)) {
            for (auto const& [number, actor] : *former) {
                visit(actor);
            }
        }
    }

private:
    using Actors = std::multimap<std::uint32_t, Address>; // actors of two nodes may share a number

    Actors::iterator find(Address actor) const
    {
        auto const [first, last] = actors_->equal_range(actor.number);
        auto const found =
            std::find_if(first, last, [&](auto const& entry) { return entry.second == actor; });
        return found == last ? actors_->end() : found;
    }

    std::unique_ptr<Actors> actors_;
};

// -- the cold state

class Activation;
class TaskEffects;

// Called when a monitored actor ends. An empty handler selects the hook on_down.
using DownHandler = std::function<Behaviour(Pid, ExitReason const&)>;

// ColdState holds what only some actors need, such as a supervisor, links, monitors and interrupted
// coroutines. It is allocated on first use, and only the cell's own turn touches it.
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
    // Indexes `watching` by the cells of its targets. It is null until the first monitor.
    std::unique_ptr<std::set<std::pair<Cell const*, std::uint64_t>>> watched_cells;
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
    // The receiver that the last handler has overfilled. The next message waits for its capacity.
    Address full_target;
    // A request that waits in the mailbox of one of this cell's callers, and whose reply a full
    // receiver needs. This cell does not pause for a full mailbox until that request has its reply.
    SharedRequest blocked_request;

    std::uint64_t incarnation = 0; // the number of incarnations that have ended
    // Identifies the present incarnation to the functions that use its state. Made on demand.
    std::shared_ptr<void const> incarnation_token;
    IncarnationResources resources;

    std::unique_ptr<CrashRecord> crashes;
    std::int64_t crash_window = 30'000; // in milliseconds; a supervisor sets its own period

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

// Returns the cell's cold state, and allocates it on first use.
inline ColdState& cold_state_of(Cell& cell)
{
    if (cell.cold_state == nullptr) {
        cell.cold_state = new ColdState;
    }
    return *cell.cold_state;
}

} // namespace janus::detail
