#include "placement/host_chooser.hpp"

#include <algorithm>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// A member lists only the types whose `@requires` it meets.
bool can_host_type(Member const& member, GrainType const& type)
{
    return member.status == Member::active && member.revision_of(type.name) != 0;
}

} // namespace

// A grain without a host takes any member that knows its type, because it could not run otherwise.
// A draining node may also fall back to an older revision. Nothing else justifies a compromise.
std::optional<int> HostChooser::rank(Member const& member, HostQuery const& query) const
{
    if (!can_host_type(member, query.type) || (query.only != 0 && member.id != query.only)) {
        return std::nullopt;
    }
    bool const is_overdue = overdue_.contains(member.id);
    bool const is_older = member.revision_of(query.type.name) < query.revision;
    if (query.reason != PlacementReason::activation &&
        (member.id == lease_.holder() || member.is_draining || is_overdue ||
         (is_older && query.reason != PlacementReason::drain))) {
        return std::nullopt;
    }
    return (member.is_draining ? 0 : 4) + (is_overdue ? 0 : 2) + (is_older ? 0 : 1);
}

NodeId HostChooser::choose(MembershipView const& membership, HostQuery const& query)
{
    std::vector<NodeId> best;
    std::optional<int> best_rank;
    for (Member const& member : membership.members) {
        std::optional<int> const member_rank = rank(member, query);
        if (member_rank > best_rank) {
            best.clear();
            best_rank = member_rank;
        }
        if (member_rank && member_rank == best_rank) {
            best.push_back(member.id);
        }
    }
    return best.empty() ? 0 : pick_less_loaded(best);
}

// The chosen node's load is incremented at once, so that a new node is not flooded with grains.
NodeId HostChooser::pick_less_loaded(std::vector<NodeId> const& nodes)
{
    LockGuard const guard(lock_);
    std::uint64_t const random = runtime_.random().next();
    std::size_t const first = random % nodes.size();
    std::size_t const step = 1 + (random >> 32) % std::max<std::size_t>(nodes.size() - 1, 1);
    // This node wins if the loads differ by less than 5 %, because local calls are cheaper.
    auto const weighted_load = [this](NodeId node) {
        return loads_[node] * (node == lease_.holder() ? 19 : 20);
    };
    NodeId const chosen =
        std::ranges::min(nodes[first], nodes[(first + step) % nodes.size()], {}, weighted_load);
    ++loads_[chosen];
    return chosen;
}

bool HostChooser::has_successor(MembershipView const& membership, GrainType const& type) const
{
    return std::ranges::any_of(membership.members, [&](Member const& member) {
        return can_host_type(member, type) && !member.is_draining && member.id != lease_.holder();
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
    loads_ = std::move(loads);
}

} // namespace janus::detail
