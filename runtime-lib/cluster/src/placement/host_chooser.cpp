// A choice has two steps. `rank` finds the most suitable members, and `pick_less_loaded` picks one
// of them by load.

#include "placement/host_chooser.hpp"

#include <algorithm>

#include "message/runtime.hpp"
#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// A node keeps a grain while it has at most this many percent more than the other candidate,
// because local calls are cheaper. Levelling tolerates about twice that difference.
constexpr std::int64_t local_preference_percent = 10;

} // namespace

// A member lists only the types whose `@requires` it meets.
bool can_host_type(Member const& member, GrainType const& type)
{
    return member.status == Member::active && member.revision_of(type.name) != 0;
}

// A starting member gets a grain from another node only on request, or if neither that node nor a
// member that has started knows the type. It hosts what its own `main` calls while no member
// serves. A draining node gives it the types that it calls, because they would soon run there. So
// does a node that is too old for a grain, whose calls would otherwise fail.
bool HostChooser::has_started_enough(Member const& member, MembershipView const& membership,
                                     GrainType const& type, PlacementReason reason) const
{
    if (!member.is_starting || reason == PlacementReason::requested ||
        runtime_.should_inject(bugs::places_on_starting_node)) {
        return true;
    }
    auto const can_host = [&](Member const& other) { return can_host_type(other, type); };
    NodeId const self = lease_.holder();
    if (reason == PlacementReason::activation && member.id != self) {
        return std::ranges::none_of(membership.members, [&](Member const& other) {
            return can_host(other) && (!other.is_starting || other.id == self);
        });
    }
    if (reason != PlacementReason::activation) {
        LockGuard const guard(lock_);
        bool const is_caller = starting_callers_.contains({member.id, type.name});
        if (reason != PlacementReason::drain || !is_caller) {
            return is_caller && reason == PlacementReason::revision;
        }
    }
    // This node does not count, because the view lists its drain only a moment after it has begun.
    return std::ranges::none_of(membership.members, [&](Member const& other) {
        return can_host(other) && other.is_serving() && other.id != self;
    });
}

void HostChooser::note_starting_caller(NodeId member, GrainType const& type)
{
    LockGuard const guard(lock_);
    starting_callers_.emplace(member, type.name);
}

// A grain without a host takes any member that can activate it, because it could not run otherwise.
// This node comes last if it has no proof, because its own claim will show whether it can.
// A draining node may also fall back to an older revision or an unfit member, and ActivationTrials
// has its reasons for naming such a member. Nothing else justifies a compromise.
std::optional<int> HostChooser::rank(Member const& member, HostQuery const& query,
                                     ReachTable const& reach) const
{
    if (!can_host_type(member, query.type) || (query.only != 0 && member.id != query.only)) {
        return std::nullopt;
    }
    // The report of a new member may be missing, so a requested target answers for itself.
    bool const is_proven = (query.reason == PlacementReason::requested && query.only != 0) ||
                           reach.serves(member.id, query.type.name, query.shard);
    if (!is_proven && member.id != lease_.holder()) {
        return std::nullopt;
    }
    bool const is_unfit = reach.is_unfit(member.id);
    bool const is_overdue = overdue_.contains(member.id);
    bool const is_older = !query.version.is_known_to(member, query.type);
    bool const may_compromise = query.reason == PlacementReason::drain ||
                                query.reason == PlacementReason::trial ||
                                query.reason == PlacementReason::probe;
    if (query.reason != PlacementReason::activation &&
        (member.id == lease_.holder() || member.is_draining || is_overdue ||
         ((is_older || is_unfit) && !may_compromise))) {
        return std::nullopt;
    }
    // The weights are powers of two, so that each criterion outranks all later ones together.
    return (is_proven ? 16 : 0) + (member.is_draining ? 0 : 8) + (is_overdue ? 0 : 4) +
           (is_unfit ? 0 : 2) + (is_older ? 0 : 1);
}

std::vector<NodeId> HostChooser::most_suitable(MembershipView const& membership,
                                               HostQuery const& query) const
{
    std::vector<NodeId> best;
    std::optional<int> best_rank;
    auto const table = reach();
    for (Member const& member : membership.members) {
        if (!has_started_enough(member, membership, query.type, query.reason)) {
            continue;
        }
        std::optional<int> const member_rank = rank(member, query, *table);
        if (member_rank > best_rank) {
            best.clear();
            best_rank = member_rank;
        }
        if (member_rank && member_rank == best_rank) {
            best.push_back(member.id);
        }
    }
    return best;
}

NodeId HostChooser::choose(MembershipView const& membership, HostQuery const& query)
{
    std::vector<NodeId> const best = most_suitable(membership, query);
    return best.empty() ? 0 : pick_less_loaded(best);
}

NodeId HostChooser::choose_blindly(MembershipView const& membership, GrainType const& type,
                                   std::size_t shard, bool is_proposed)
{
    if (std::ranges::any_of(membership.members, [&](Member const& member) {
            return can_host_type(member, type) && member.revision_of(type.name) != type.revision;
        })) {
        return 0;
    }
    std::vector<NodeId> best =
        most_suitable(membership, {type, shard, {type.revision}, PlacementReason::activation});
    if (is_proposed) {
        std::erase_if(best, [this](NodeId node) { return node != lease_.holder(); });
    }
    return best.empty() ? 0 : pick_less_loaded(best);
}

NodeId HostChooser::choose_delegate(MembershipView const& membership, GrainType const& type,
                                    std::size_t shard)
{
    auto const table = reach();
    std::vector<NodeId> able;
    for (Member const& member : membership.members) {
        if (member.id != lease_.holder() && can_host_type(member, type) &&
            has_started_enough(member, membership, type, PlacementReason::activation) &&
            !overdue_.contains(member.id) && table->serves(member.id, type.name, shard)) {
            able.push_back(member.id);
        }
    }
    return able.empty() ? 0 : able[runtime_.random().next() % able.size()];
}

std::shared_ptr<ReachTable const> HostChooser::reach() const
{
    LockGuard const guard(lock_);
    return reach_;
}

void HostChooser::set_reach(std::shared_ptr<ReachTable const> reach)
{
    LockGuard const guard(lock_);
    reach_ = std::move(reach);
}

// A heartbeat may have replaced the load that included the choice.
void HostChooser::retract(NodeId chosen)
{
    LockGuard const guard(lock_);
    loads_[chosen] = std::max(loads_[chosen] - 1, reported_loads_[chosen]);
}

// The chosen node's load is incremented at once, so that a new node is not flooded with grains.
NodeId HostChooser::pick_less_loaded(std::vector<NodeId> const& nodes)
{
    LockGuard const guard(lock_);
    std::uint64_t const random = runtime_.random().next();
    std::size_t const first = random % nodes.size();
    std::size_t const step = 1 + (random >> 32) % std::max<std::size_t>(nodes.size() - 1, 1);
    NodeId chosen = std::ranges::min(nodes[first], nodes[(first + step) % nodes.size()], {},
                                     [this](NodeId node) { return loads_[node]; });
    if (NodeId const self = lease_.holder();
        std::ranges::count(nodes, self) != 0 &&
        loads_[self] * 100 <= loads_[chosen] * (100 + local_preference_percent)) {
        chosen = self;
    }
    ++loads_[chosen];
    return chosen;
}

bool HostChooser::has_successor(MembershipView const& membership, GrainType const& type) const
{
    return std::ranges::any_of(membership.members, [&](Member const& member) {
        return can_host_type(member, type) && !member.is_draining && member.id != lease_.holder() &&
               has_started_enough(member, membership, type, PlacementReason::drain);
    });
}

std::map<NodeId, std::int64_t> HostChooser::loads()
{
    LockGuard const guard(lock_);
    return loads_;
}

void HostChooser::set_loads(std::map<NodeId, std::int64_t> loads)
{
    LockGuard const guard(lock_);
    loads_ = reported_loads_ = std::move(loads);
}

std::uint32_t HostChooser::own_load()
{
    LockGuard const guard(lock_);
    return static_cast<std::uint32_t>(loads_[lease_.holder()]);
}

// The estimate is not lowered, because it includes the grains that are on their way to the member.
void HostChooser::note_load(NodeId member, std::int64_t load)
{
    LockGuard const guard(lock_);
    loads_[member] = std::max(loads_[member], load);
}

} // namespace janus::detail
