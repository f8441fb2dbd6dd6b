// Implements the list of hosted grains, and what Placement derives from the membership view: which
// members scan the store, and which former owners may lose their rows.

#include "placement/placement.hpp"

#include "placement/migration.hpp"
#include "placement/route.hpp"
#include "store/view/columns.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Each batch of claims carries the list. A row of any other outsider takes a second round trip.
constexpr std::size_t max_remembered_outsiders = 128;

} // namespace

// -- the hosted grains

HostedGrains::TypeCount& HostedGrains::add(std::uint32_t generation, GrainType const& type)
{
    LockGuard const guard(lock_);
    auto& block = blocks_[generation / block_size];
    JANUS_ASSERT(!block.test(generation % block_size));
    block.set(generation % block_size);
    TypeCount& count = counts_.try_emplace(type.name, TypeCount{*this}).first->second;
    ++count.grains;
    return count;
}

void HostedGrains::remove(std::uint32_t generation, TypeCount& count)
{
    LockGuard const guard(lock_);
    auto const block = blocks_.find(generation / block_size);
    JANUS_ASSERT(block != blocks_.end() && block->second.test(generation % block_size));
    if (block->second.reset(generation % block_size).none()) {
        blocks_.erase(block);
    }
    --count.grains;
}

std::vector<std::uint32_t> HostedGrains::next(std::uint32_t& cursor, std::size_t limit)
{
    LockGuard const guard(lock_);
    std::vector<std::uint32_t> found;
    for (auto block = blocks_.lower_bound(cursor / block_size); block != blocks_.end(); ++block) {
        for (std::uint32_t bit = 0; bit < block_size; ++bit) {
            std::uint32_t const generation = block->first * block_size + bit;
            if (generation <= cursor || !block->second.test(bit)) {
                continue;
            }
            if (found.size() == limit) {
                return found;
            }
            found.push_back(generation);
            cursor = generation;
        }
    }
    cursor = 0;
    return found;
}

std::map<std::string_view, std::int64_t> HostedGrains::counts()
{
    LockGuard const guard(lock_);
    std::map<std::string_view, std::int64_t> by_type;
    for (auto const& [type, count] : counts_) {
        by_type[type] = count.grains;
    }
    return by_type;
}

std::int64_t HostedGrains::total()
{
    LockGuard const guard(lock_);
    std::int64_t sum = 0;
    for (auto const& [type, count] : counts_) {
        sum += count.grains;
    }
    return sum;
}

// -- placement

Placement::Placement(GrainHost& its_host, Peers& its_peers, Lease const& its_lease)
    : host(its_host), peers(its_peers), lease(its_lease), chooser(host.runtime(), lease, overdue)
{
    peers.frames().add<ArrivalFrame>(&on_arrival_frame);
}

std::unique_ptr<GrainRoute> Placement::open(GrainActivation& grain)
{
    return std::make_unique<Route>(*this, grain);
}

// The oldest members that have the type's highest revision do the scanning. A draining member scans
// only if no other member knows the type. A large cluster divides the work.
std::vector<NodeId> choose_scanners(MembershipView const& view, std::string_view type,
                                    std::set<NodeId> const& lagging, bool includes_starting)
{
    constexpr std::size_t members_per_scanner = 32;
    std::size_t const wanted = std::max<std::size_t>(view.count_live() / members_per_scanner, 1);
    std::vector<NodeId> scanners;
    std::tuple<bool, bool, std::uint32_t> best; // the highest `rank` so far
    for (Member const& member : view.members) {
        std::uint32_t const revision = member.revision_of(type);
        std::tuple const rank{!lagging.contains(member.id), !member.is_draining, revision};
        if (member.status != Member::active || (member.is_starting && !includes_starting) ||
            revision == 0 || rank < best) {
            continue;
        }
        if (std::exchange(best, rank) != rank) {
            scanners.clear();
        }
        if (scanners.size() < wanted) {
            scanners.push_back(member.id);
        }
    }
    return scanners;
}

// The scan of each shard asks for each type every second, so the choice is kept for one view.
GrainRoutes::ScanShare Placement::share_of_scan(GrainType const& type)
{
    LockGuard const guard(lock_);
    auto const [entry, is_new] = scanners_.try_emplace(&type);
    std::vector<NodeId>& scanners = entry->second;
    if (is_new) {
        // A starting node runs no stored work, so the other nodes must not count on it. It still
        // fills a new index, because its `main` may be waiting for that index.
        Member const* const own = membership_->find(peers.self());
        scanners = choose_scanners(*membership_, type.name, chooser.reach()->lagging,
                                   own != nullptr && own->is_starting);
    }
    auto const self = std::ranges::find(scanners, lease.holder());
    if (self == scanners.end() || !lease.is_held_by(*self)) {
        return {};
    }
    return {static_cast<std::size_t>(self - scanners.begin()), scanners.size()};
}

bool Placement::has_mixed_unique_indexes(GrainType const& type)
{
    std::string const own = detail::unique_signature(type.exposed->view);
    auto const view = membership();
    return std::ranges::any_of(view->members, [&](Member const& member) {
        std::string_view signature;
        for (auto const& [name, its_signature] : member.program.unique_signatures) {
            signature = name.view() == type.name ? its_signature.view() : signature;
        }
        return member.is_live() && member.revision_of(type.name) != 0 && signature != own;
    });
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
    scanners_.clear();
    FormerOwners former;
    // Any other view may be from another timeline, whose dead members can be alive on this one.
    if (membership_->is_active(peers.self())) {
        active_ids_.insert(peers.self());
        for (Member const& member : membership_->members) {
            if (!member.is_live()) {
                former.gone.push_back(member.id);
            }
        }
    }
    if (std::exchange(outsiders_found_by_, peers.self()) == peers.self()) {
        former.if_dead = former_owners_->if_dead;
    }
    std::erase_if(unproven_claims_,
                  [this](auto const& claim) { return std::get<2>(claim) != peers.self(); });
    former_owners_ = std::make_shared<FormerOwners>(std::move(former));
}

void Placement::set_reach(std::shared_ptr<ReachTable const> reach)
{
    LockGuard const guard(lock_);
    if (reach->lagging != chooser.reach()->lagging) {
        scanners_.clear();
    }
    chooser.set_reach(std::move(reach));
}

bool Placement::can_activate(GrainContext const& grain) const
{
    return chooser.reach()->serves(lease.holder(), grain.type().name, grain.store_shard());
}

void Placement::note_unproven_claim(std::string_view type, std::size_t shard, NodeId self)
{
    LockGuard const guard(lock_);
    unproven_claims_.emplace(type, shard, self);
}

bool Placement::has_unproven_claim(std::string_view type, std::size_t shard, NodeId self)
{
    LockGuard const guard(lock_);
    return unproven_claims_.contains({std::string(type), shard, self});
}

std::shared_ptr<FormerOwners const> Placement::former_owners()
{
    LockGuard const guard(lock_);
    return former_owners_;
}

void Placement::add_outsider(std::uint64_t owner, NodeId self)
{
    LockGuard const guard(lock_);
    if (self != outsiders_found_by_ || std::ranges::count(former_owners_->if_dead, owner) != 0) {
        return;
    }
    FormerOwners former = *former_owners_;
    if (former.if_dead.size() == max_remembered_outsiders) {
        former.if_dead.erase(former.if_dead.begin());
    }
    former.if_dead.push_back(owner);
    former_owners_ = std::make_shared<FormerOwners>(std::move(former));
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
        grains.push_back(host.find(generation, /*for_message=*/false));
    }
    return grains;
}

void Placement::carry_out(OperatorRequest const& request)
{
    if (std::exchange(last_operator_request_, request.number) == request.number) {
        return;
    }
    if (auto const& migration = request.migration;
        migration.is_some() && lease.is_held_by(migration->target)) {
        Address const grain =
            host.find(migration->type.view(), std::string(migration->key.view()), {});
        host.tell(grain, {.kind = GrainControl::migrate, .node = migration->target});
    }
    for (HandoverRequest const& handover : request.handovers) {
        if (!lease.is_held_by(handover.owner)) {
            continue;
        }
        std::string const key(handover.key.view());
        GrainType const* const type = find_grain_type(host, handover.type.view());
        if (type != nullptr && !type->key_text(key).empty()) {
            auto const kind = handover.deactivates ? GrainControl::deactivate_and_hand_over
                                                   : GrainControl::hand_over;
            host.tell(host.find(*type, key), {.kind = kind, .node = request.tool});
        }
    }
}

} // namespace janus::detail
