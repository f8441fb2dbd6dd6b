// Implements the functions of <janus/cluster.hpp> that concern nodes: `node_of`, `migrate`, `here`,
// `watch` and `nodes`. Each tells a member from a client and from a node without a cluster.

#include <janus/cluster.hpp>
#include <janus/spawn.hpp>

#include "actor/cold_state.hpp"
#include "placement/route.hpp"
#include "roles/cluster_member.hpp"

namespace janus {

namespace detail {

namespace {

// Returns null if the node is not part of a cluster.
ClusterMember* own_member()
{
    return current_runtime().find<ClusterMember>();
}

// Returns 0 if the host cannot be determined in time.
Task<NodeId> host_of_grain(Address grain)
{
    Reply<NodeId> const reply = Reply<NodeId>::create();
    post_to_route(grain, [reply](Route& route) { route.find_host(reply); });
    auto waiting = reply.wait();
    Result<NodeId> const host = co_await waiting;
    co_return host.is_ok() ? *host : 0;
}

// Returns the node that was chosen for a supervised child, or `here` if the child is local.
Task<NodeId> host_of_child(Address child, NodeId here)
{
    Reply<NodeId> const reply = Reply<NodeId>::create();
    post_call(child, make_call([asked = reply, here](Cell& cell) mutable {
                  ChildHome const* const home = cold_state_of(cell).home.get();
                  asked.send(home != nullptr ? home->node : here);
              }));
    auto waiting = reply.wait();
    Result<NodeId> const host = co_await waiting;
    co_return host.is_ok() ? *host : here;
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
    return target->revision_of(type.name) == 0 ? "not_capable"
           : target->is_draining               ? "busy"
                                               : nullptr;
}

// The subscription of a grain that has called `cluster.watch(self)`.
class OwnClusterWatch final : public IncarnationResource {
public:
    OwnClusterWatch(ClusterMember& member, ActorRef<ClusterEvent> grain)
        : member_(member), grain_(grain)
    {}

    void end(ExitReason const&) noexcept override { member_.remove_watcher(grain_); }
    bool has_ended() const noexcept override { return false; }

private:
    ClusterMember& member_;
    ActorRef<ClusterEvent> const grain_;
};

} // namespace

Task<Option<String>> node_of(Address actor)
{
    if (ClientDirectory* const client = client_of(current_runtime())) {
        auto finding = client->node_of(actor);
        Option<String> name = co_await finding;
        co_return name;
    }
    ClusterMember* const member = own_member();
    if (member == nullptr) {
        co_return cluster::here();
    }
    NodeId node = member->home_of(actor);
    if (actor.is_grain()) {
        auto finding = host_of_grain(actor);
        node = co_await finding;
    } else if (actor.cell != nullptr && actor.cell->owner.load() == Owner::supervisor) {
        auto finding = host_of_child(actor, node);
        node = co_await finding;
    }
    auto const membership = member->placement().membership();
    co_return membership->is_live(node) ? Option<String>(membership->find(node)->name) : none;
}

Task<Result<void, Error>> migrate(Address grain, String node)
{
    using Outcome = Result<void, Error>;
    if (is_client(current_runtime())) {
        co_return Error("not_on_client");
    }
    ClusterMember* const member = own_member();
    if (member == nullptr) {
        co_return node == cluster::here() ? Outcome(Unit{}) : Outcome(Error("unknown_node"));
    }
    auto const membership = member->placement().membership();
    Member const* const target = membership->named(node.view());
    if (char const* const error = migration_error(member->placement(), grain, target)) {
        co_return Error(String(std::string_view(error)));
    }
    if (grain == own_address()) { // it cannot migrate before its handler has returned
        member->placement().host.tell(grain, {.kind = GrainControl::migrate, .node = target->id});
        co_return Unit{};
    }
    // The host replies when the grain's current message has ended, which may take any time. A grain
    // waits only briefly, because that message may be waiting for this very grain.
    Duration const max_wait = own_address().is_grain() ? seconds(5) : minutes(10);
    Reply<MigrationOutcome> const reply = Reply<MigrationOutcome>::create();
    post_to_route(grain, [reply, id = target->id](Route& route) { route.migrate(id, reply); });
    auto waiting = reply.wait(max_wait);
    Result<MigrationOutcome> const result = co_await waiting;
    MigrationOutcome const outcome = result.is_ok() ? *result : MigrationOutcome::busy;
    if (outcome == MigrationOutcome::migrated) {
        co_return Unit{};
    }
    co_return Error(outcome == MigrationOutcome::not_capable ? "not_capable" : "busy");
}

} // namespace detail

String cluster::here()
{
    if (detail::is_client(detail::current_runtime())) {
        return "client";
    }
    return detail::own_member() != nullptr ? detail::own_member()->name() : "local";
}

void cluster::watch(ActorRef<ClusterEvent> const& actor)
{
    if (detail::is_client(detail::current_runtime())) {
        panic("P004", "a client cannot watch the cluster; call `cluster.nodes()` instead");
    }
    detail::ClusterMember* const member = detail::own_member();
    if (member == nullptr) {
        actor.send(ClusterEvent::Up{here()});
        return;
    }
    member->add_watcher(actor);
    if (actor.address().is_grain() && actor.address() == detail::own_address()) {
        detail::post_resource(actor.address(),
                              std::make_unique<detail::OwnClusterWatch>(*member, actor));
    }
}

List<String> cluster::nodes()
{
    if (detail::ClientDirectory const* const client =
            detail::client_of(detail::current_runtime())) {
        return client->node_names();
    }
    if (detail::own_member() == nullptr) {
        return {here()};
    }
    auto const membership = detail::own_member()->placement().membership();
    List<String> names;
    for (detail::Member const& member : membership->members) {
        if (member.status == detail::Member::active) {
            names.push(member.name);
        }
    }
    return names;
}

} // namespace janus
