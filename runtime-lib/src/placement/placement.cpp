#include "placement/placement.hpp"

#include "placement/route.hpp"

namespace janus::detail {

std::unique_ptr<GrainRoute> Placement::open(GrainActivation& grain)
{
    return std::make_unique<Route>(*this, grain);
}

// The oldest of the members that the type's grains would be placed on does the scanning.
bool Placement::scans_reminders_of(GrainType const& type)
{
    LockGuard const guard(lock_);
    std::vector<NodeId> const nodes = candidates(type, 0, false);
    return lease.is_held() && !nodes.empty() && nodes.front() == lease.holder();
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
}

std::map<NodeId, std::int64_t> Placement::loads()
{
    LockGuard const guard(lock_);
    return loads_;
}

void Placement::set_loads(std::map<NodeId, std::int64_t> loads)
{
    LockGuard const guard(lock_);
    loads_ = std::move(loads);
}

std::vector<NodeId> Placement::candidates(GrainType const& type, std::uint32_t revision,
                                          bool is_move)
{
    std::vector<NodeId> best;
    int best_rank = 0;
    for (Member const& member : membership_->members) {
        std::uint32_t const known = member.revision_of(type.name);
        if (member.status != Member::active || known == 0 ||
            (is_move && (member.is_draining || member.id == lease.holder()))) {
            continue;
        }
        int const rank = (member.is_draining ? 0 : 2) + (known < revision ? 0 : 1);
        if (rank > best_rank) {
            best.clear();
            best_rank = rank;
        }
        if (rank == best_rank) {
            best.push_back(member.id);
        }
    }
    return best;
}

// The chosen node's load is incremented at once, so that a new node is not flooded with grains.
NodeId Placement::pick(std::vector<NodeId> const& nodes)
{
    if (nodes.empty()) {
        return 0;
    }
    std::uint64_t const random = host.runtime().random().next();
    std::size_t const first = random % nodes.size();
    std::size_t const step = 1 + (random >> 32) % std::max<std::size_t>(nodes.size() - 1, 1);
    NodeId const chosen = std::ranges::min(
        nodes[first], nodes[(first + step) % nodes.size()], {},
        // The caller's own node wins a near tie.
        [this](NodeId node) { return loads_[node] * (node == lease.holder() ? 19 : 20); });
    ++loads_[chosen];
    return chosen;
}

NodeId Placement::choose(GrainType const& type, std::uint32_t revision)
{
    LockGuard const guard(lock_);
    return pick(candidates(type, revision, false));
}

NodeId Placement::choose_another(GrainType const& type)
{
    LockGuard const guard(lock_);
    return pick(candidates(type, type.revision, true));
}

bool Placement::has_another(GrainType const& type)
{
    LockGuard const guard(lock_);
    return !candidates(type, type.revision, true).empty();
}

void Placement::add_hosted(Address grain, GrainType const& type)
{
    LockGuard const guard(lock_);
    hosted_.emplace(grain.generation, grain);
    ++counts_[type.name];
}

void Placement::remove_hosted(Address grain, GrainType const& type)
{
    LockGuard const guard(lock_);
    hosted_.erase(grain.generation);
    --counts_[type.name];
}

std::vector<Address> Placement::hosted(std::uint32_t& cursor, std::size_t limit)
{
    LockGuard const guard(lock_);
    std::vector<Address> found;
    auto next = hosted_.upper_bound(cursor);
    for (; next != hosted_.end() && found.size() < limit; ++next) {
        found.push_back(next->second);
        cursor = next->first;
    }
    cursor = next == hosted_.end() ? 0 : cursor;
    return found;
}

std::map<std::string_view, std::int64_t> Placement::counts()
{
    LockGuard const guard(lock_);
    return counts_;
}

} // namespace janus::detail
