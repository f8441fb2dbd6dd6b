#pragma once
// The `cluster` module of Janus: waiting for other actors, inspecting the cluster and migrating
// grains. Call these functions from an actor or from `main`.

#include <coroutine>
#include <cstdint>
#include <source_location>

#include <janus/actor_ref.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/values/components.hpp>
#include <janus/error.hpp>
#include <janus/list.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/task.hpp>
#include <janus/values/time_values.hpp>

#if __has_include(<janus/group.hpp>)
#include <janus/group.hpp>
#endif

namespace janus {

/// The awaitable that `cluster::idle` returns. Await it once.
class [[nodiscard]] Idling : detail::Waiter {
public:
    /// Prepares the wait. `where` is the location that is reported if the wait is cancelled.
    explicit Idling(std::source_location where)
        : Waiter{.ready = &Idling::is_ready, .cancellable = true}, where_(where)
    {}
    Idling(Idling const&) = delete;
    Idling& operator=(Idling const&) = delete;

    /// Implements the awaitable protocol. `await_resume` throws `Cancelled` if the caller is
    /// cancelled before the node becomes idle.
    bool await_ready() const noexcept { return false; }
    void await_suspend(std::coroutine_handle<> caller);
    void await_resume();

private:
    static bool is_ready(Waiter const& waiter) noexcept;

    detail::Cell* cell_ = nullptr;
    std::uint8_t before_ = 0; // the cell's previous idleness flags, restored on resumption
    std::source_location where_;
};

/// Describes a change of the cluster's membership; `cluster.Event` in Janus. The `serialize`
/// members are used by the runtime's codec.
struct ClusterEvent {
    /// Reports that a node is an active member.
    struct Up {
        String node; ///< The node's name.
        friend bool operator==(Up const&, Up const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("node", node);
        }
    };
    /// Reports that a node is migrating its grains away and will then leave.
    struct Draining {
        String node; ///< The node's name.
        friend bool operator==(Draining const&, Draining const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("node", node);
        }
    };
    /// Reports that a node has left or has been declared dead.
    struct Down {
        String node;   ///< The node's name.
        String reason; ///< One of `shutdown`, `votes`, `proof`, `silence` and `operator`.
        friend bool operator==(Down const&, Down const&) = default;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("node", node);
            archive& boost::serialization::make_nvp("reason", reason);
        }
    };
    /// Reports that this node was declared dead. It rejoins as a new member.
    struct Cut {
        friend bool operator==(Cut const&, Cut const&) = default;
        template <class Archive> void serialize(Archive&, unsigned) {}
    };

    /// Names the alternatives of `value`, in order.
    enum class Case : std::uint8_t { Up, Draining, Down, Cut };
    Variant<Up, Draining, Down, Cut> value; ///< The event.

    friend bool operator==(ClusterEvent const&, ClusterEvent const&) = default;
};

/// Used by generated code.
template <> struct type_info<ClusterEvent> {
    static constexpr std::string_view name = "ClusterEvent";
    static constexpr bool may_skip_defaults = true;
    static constexpr std::array<std::string_view, 4> cases{"Up", "Draining", "Down", "Cut"};
};

namespace detail {
JANUS_NEEDS_CLUSTER Task<Option<String>> node_of(Address actor);
JANUS_NEEDS_CLUSTER Task<Result<void, Error>> migrate(Address grain, String node);
} // namespace detail

/// Provides the functions of Janus's `cluster`.
namespace cluster {

/// Returns an awaitable that completes when this node is idle: no message is queued, no handler is
/// running or suspended, no commit is in flight and no restart is pending. It does not wait for
/// `main`, `after` clauses, timers, reminders or tasks, nor for other nodes to handle the messages
/// that they have received.
inline Idling idle(std::source_location where = std::source_location::current())
{
    return Idling(where);
}

/// Waits until the program has received SIGINT or SIGTERM, or a root supervisor has failed, and the
/// node has then drained. A node that is starting begins to serve; see `Readiness`.
Task<> run();

/// Makes a node that is starting begin to serve; see `Readiness`. Further calls do nothing.
void ready();

/// Returns the names of the active nodes. Without `--cluster` the only node is `local`.
JANUS_NEEDS_CLUSTER List<String> nodes();

/// Returns the name of this node, or `local` without `--cluster`.
JANUS_NEEDS_CLUSTER String here();
/// Subscribes `actor`, which must be on this node, to membership events. The actor first receives
/// `Up` for each active member, and then every change until it ends.
JANUS_NEEDS_CLUSTER void watch(ActorRef<ClusterEvent> const& actor);

/// Returns the name of the node that hosts `actor`, without activating a grain. Returns `none` if
/// that node is gone or cannot be determined within five seconds.
template <class M> Task<Option<String>> node_of(ActorRef<M> const& actor)
{
    return detail::node_of(actor.address());
}

/// Migrates `grain`, with its key and state, to `node`. Does nothing if it is already there. A
/// grain that migrates itself does so after its current turn.
/// Fails with `unknown_node`, `not_capable`, `cannot_move` (the actor is not a grain, or not all of
/// its state is stored) or `busy`. The grain remains usable after any of these errors.
template <class M> Task<Result<void, Error>> migrate(ActorRef<M> const& grain, String const& node)
{
    return detail::migrate(grain.address(), node);
}

/// Returns a description of this node's actors and their states, one per line: first the
/// supervisors with their children, then all other actors.
String tree();

/// Deactivates the grains whose idle timeout will have expired at `now`, so that a test does not
/// have to wait for the timeout.
void sweep(Timestamp now);
/// Calls `sweep` with a time in milliseconds since 1970.
void sweep(std::int64_t now_ms);

} // namespace cluster

} // namespace janus
