// Implements the queries about nodes in the `cluster` module, and `cluster.migrate`.

#include <janus/cluster.hpp>
#include <janus/spawn.hpp>

#include "node/cluster_member.hpp"
#include "placement/route.hpp"

namespace janus {

namespace detail {

namespace {

// Returns null if the node is not part of a cluster.
ClusterMember* own_member()
{
    return current_runtime().cluster_member;
}

// Returns 0 if the host cannot be determined in time.
Task<NodeId> host_of_grain(Address grain, Duration timeout)
{
    Reply<NodeId> const reply = Reply<NodeId>::create();
    post_to_route(grain, [reply](Route& route) { route.find_host(reply); });
    auto waiting = reply.wait(timeout);
    Result<NodeId> const host = co_await waiting;
    co_return host.is_ok() ? *host : 0;
}

// Returns the name of the error that prevents the migration, or null if it may proceed.
char const* migration_error(Placement& placement, Address grain, Member const* target)
{
    if (target == nullptr || target->status != Member::active) {
        return "unknown_node";
    }
    if (!grain.is_grain()) {
        return "cannot_move";
    }
    GrainType const& type = placement.host.type_of(grain);
    return !type.can_migrate                     ? "cannot_move"
           : target->revision_of(type.name) == 0 ? "not_capable"
           : target->is_draining                 ? "busy"
                                                 : nullptr;
}

} // namespace

Task<Option<String>> node_of(Address actor)
{
    ClusterMember* const member = own_member();
    if (member == nullptr) {
        co_return cluster::here();
    }
    NodeId node = member->home_of(actor);
    if (actor.is_grain()) {
        auto finding = host_of_grain(actor, default_ask_timeout);
        node = co_await finding;
    }
    auto const membership = member->placement().membership();
    co_return membership->is_live(node) ? Option<String>(membership->find(node)->name) : none;
}

Task<Result<void, Error>> migrate(Address grain, String node)
{
    using Outcome = Result<void, Error>;
    ClusterMember* const member = own_member();
    if (member == nullptr) {
        co_return node == cluster::here() ? Outcome(Unit{}) : Outcome(Error("unknown_node"));
    }
    auto const membership = member->placement().membership();
    Member const* const target = membership->named(node.view());
    if (char const* const readiness_problem = migration_error(member->placement(), grain, target)) {
        co_return Error(String(std::string_view(readiness_problem)));
    }
    member->placement().host.tell(grain, {.kind = GrainControl::migrate, .node = target->id});
    if (grain == own_address()) {
        co_return Unit{};
    }
    auto finding = host_of_grain(grain, seconds(600)); // a stalled migration aborts by itself
    NodeId const host = co_await finding;
    co_return host == target->id ? Outcome(Unit{}) : Outcome(Error("busy"));
}

} // namespace detail

String cluster::here()
{
    return detail::own_member() != nullptr ? detail::own_member()->name() : "local";
}

void cluster::watch(ActorRef<ClusterEvent> const& actor)
{
    if (detail::own_member() != nullptr) {
        return detail::own_member()->add_watcher(actor);
    }
    actor.tell(ClusterEvent::Up{here()});
}

List<String> cluster::nodes()
{
    if (detail::own_member() == nullptr) {
        return {here()};
    }
    List<String> names;
    auto const membership = detail::own_member()->placement().membership();
    for (detail::Member const& member : membership->members) {
        if (member.status == detail::Member::active) {
            names.push(member.name);
        }
    }
    return names;
}

} // namespace janus
