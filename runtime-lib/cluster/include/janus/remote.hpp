#pragma once
// Starts actors, and children of supervisors, on other nodes. docs/guides/supervision.md has the
// rules. If the constructor of the class has parameters, its `actor_traits` must list their types
// as `using parameters = std::tuple<…>`, and each type must be able to cross the network. The
// optional array `requires_capabilities` limits the choice to nodes that offer all of its names.

#include <cstdint>
#include <memory>
#include <utility>

#include <janus/detail/values/components.hpp>
#include <janus/detail/wire/actor_type.hpp>
#include <janus/string.hpp>
#include <janus/supervisor.hpp>
#include <janus/task.hpp>

namespace janus {

/// Says on which nodes an actor may start. It is a value that any thread may use.
struct NodeChoice {
    /// Names the three ways to choose.
    enum class Kind : std::uint8_t { any, other, named };

    /// Allows every capable node, including the caller's.
    static NodeChoice any() { return {Kind::any, String()}; }
    /// Allows every capable node except the caller's.
    static NodeChoice other() { return {Kind::other, String()}; }
    /// Allows only the node with this name; see `cluster::nodes`.
    static NodeChoice named(String node) { return {Kind::named, std::move(node)}; }

    Kind kind = Kind::any; ///< How the node is chosen.
    String name;           ///< The name of the node. It is empty unless `kind` is `named`.
};

namespace detail {

// Yields a null address if the actor could not be started.
JANUS_NEEDS_CLUSTER Task<Address> spawn_remote(NodeChoice node, ActorType const& type,
                                               ActorArguments arguments);
// `arguments` is null for the factory of a pool.
JANUS_NEEDS_CLUSTER std::shared_ptr<Factory const> make_remote_factory(NodeChoice node,
                                                                       ActorType const& type,
                                                                       ActorArguments arguments);

template <class M> Task<ActorRef<M>> typed_reference(Task<Address> spawning)
{
    Address const actor = co_await spawning;
    co_return ActorRef<M>(actor);
}

} // namespace detail

/// Starts an actor of class `T` on the chosen node, and yields its reference after one round trip.
/// The actor has no supervisor, and does not depend on the caller's node. Its constructor runs in
/// its own first turn.
///
/// Logs the reason, and yields a reference to no actor, if no suitable node exists, if the node is
/// lost or does not respond within ten seconds, or if the arguments cannot be sent. Throws
/// `Cancelled` if the caller is cancelled. Call it from an actor, a task or `main`.
template <ActorClass T, class... Arguments>
Task<ActorRef<detail::MessageOf<T>>> spawn_on(NodeChoice node, Arguments&&... arguments)
{
    return detail::typed_reference<detail::MessageOf<T>>(
        detail::spawn_remote(std::move(node), detail::actor_type<T>(),
                             detail::actor_arguments<T>(std::forward<Arguments>(arguments)...)));
}

/// Returns the specification of a child of class `T` that runs on the chosen node. The loss of that
/// node is a crash of the child. While no suitable node exists, the child's start waits.
template <ActorClass T, class... Arguments>
ChildSpec child_on(NodeChoice node, String id, Arguments&&... arguments)
{
    auto factory = detail::make_remote_factory(
        std::move(node), detail::actor_type<T>(),
        detail::actor_arguments<T>(std::forward<Arguments>(arguments)...));
    return ChildSpec(std::move(id), std::move(factory), seconds(5));
}

/// Returns the specification of a pool of class `T`, for each of whose members a node is chosen.
/// Start the members with `start_child_on`.
template <ActorClass T> ChildSpec pool_on(NodeChoice node, String id)
{
    auto factory = detail::make_remote_factory(std::move(node), detail::actor_type<T>(), nullptr);
    return ChildSpec(std::move(id), std::move(factory), seconds(5)).pool();
}

/// Works like `SupervisorRef::start_child`, for a pool that `pool_on` has declared.
template <ActorClass T, class... Arguments>
StartingChild<detail::MessageOf<T>> start_child_on(SupervisorRef const& supervisor, String id,
                                                   Arguments&&... arguments)
{
    return StartingChild<detail::MessageOf<T>>(
        supervisor.address(), std::move(id),
        detail::make_remote_factory(
            NodeChoice::any(), detail::actor_type<T>(),
            detail::actor_arguments<T>(std::forward<Arguments>(arguments)...)));
}

} // namespace janus
