#include "placement/placement.hpp"

#include "placement/route.hpp"

namespace janus::detail {

std::unique_ptr<GrainRoute> Placement::open(GrainActivation& grain)
{
    return std::make_unique<Route>(*this, grain);
}

// The oldest member that has the type's highest revision does the scanning. A draining member scans
// only if no other member knows the type.
bool Placement::scans_reminders_of(GrainType const& type)
{
    auto const view = membership();
    NodeId scanner = 0;
    std::pair<bool, std::uint32_t> best{false, 0};
    for (Member const& member : view->members) {
        std::pair const rank{!member.is_draining, member.revision_of(type.name)};
        if (member.status == Member::active && rank.second != 0 && rank > best) {
            scanner = member.id;
            best = rank;
        }
    }
    return lease.is_held_by(scanner);
}

// A view that does not have this node as an active member may lack other members too.
GrainRoutes::OwnerKind Placement::kind_of_owner(std::uint64_t owner)
{
    auto const view = membership();
    if (view->is_live(owner) || !view->is_active(lease.holder())) {
        return OwnerKind::live_member;
    }
    return view->find(owner) != nullptr ? OwnerKind::former_member : OwnerKind::outsider;
}

std::shared_ptr<MembershipView const> Placement::membership()
{
    LockGuard const guard(lock_);
    return membership_;
}

void Placement::set_membership(MembershipView membership)
{
    LockGuard const guard(lock_);
    membership_ = std::make_shared<MembershipView>(std::move(membership));
    if (membership_->is_active(peers.self())) {
        active_ids_.insert(peers.self());
    }
}

bool Placement::has_been_active_as(NodeId id)
{
    LockGuard const guard(lock_);
    return active_ids_.contains(id);
}

std::vector<Address> Placement::next_hosted(std::uint32_t& cursor, std::size_t limit)
{
    std::vector<Address> grains;
    for (std::uint32_t const generation : hosted.next(cursor, limit)) {
        grains.push_back(host.find(generation, false));
    }
    return grains;
}

} // namespace janus::detail
