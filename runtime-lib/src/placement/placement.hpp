#pragma once
// Placement holds what all routes of one node share: the membership view, the hosted grains, and
// the policy that chooses a host for a grain. It is thread-safe.

#include <map>

#include "grain/grain_host.hpp"
#include "grain/grain_route.hpp"
#include "membership/lease.hpp"
#include "membership/membership_view.hpp"
#include "membership/overdue_members.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

class Placement final : public GrainRoutes {
public:
    Placement(GrainHost& its_host, Peers& its_peers, Lease const& its_lease)
        : host(its_host), peers(its_peers), lease(its_lease)
    {}

    std::unique_ptr<GrainRoute> open(GrainActivation& grain) override;
    bool scans_reminders_of(GrainType const& type) override;

    std::shared_ptr<MembershipView const> membership();
    void set_membership(MembershipView membership);
    // Returns how many grains each member hosts.
    std::map<NodeId, std::int64_t> loads();
    void set_loads(std::map<NodeId, std::int64_t> loads);

    // Returns the less loaded of two random members that can host the type (Mitzenmacher, "The
    // power of two choices"), or 0 if there is none. Members that drain or have only an older
    // revision are chosen last.
    NodeId choose(GrainType const& type, std::uint32_t revision);
    // Chooses like `choose`, but only among the other nodes that are not draining.
    NodeId choose_another(GrainType const& type);
    bool has_another(GrainType const& type);

    void add_hosted(Address grain, GrainType const& type);
    void remove_hosted(Address grain, GrainType const& type);
    // Returns up to `limit` hosted grains after `cursor`, and advances the cursor, which wraps to
    // 0.
    std::vector<Address> hosted(std::uint32_t& cursor, std::size_t limit);
    // Returns the number of hosted grains for each type name.
    std::map<std::string_view, std::int64_t> counts();

    std::shared_ptr<void const> const migrations =
        std::make_shared<char>(); // a drain waits until all copies are released
    GrainHost& host;
    Peers& peers;
    Lease const& lease;
    OverdueMembers overdue;
    std::atomic<bool> is_draining{false};
    /// Set at the end of a drain. From then on no other node may send to a grain on this one.
    std::atomic<bool> is_leaving{false};

private:
    // These two require the lock.
    std::vector<NodeId> candidates(GrainType const& type, std::uint32_t revision, bool is_move);
    NodeId pick(std::vector<NodeId> const& nodes);

    Lock lock_;
    std::shared_ptr<MembershipView const> membership_ = std::make_shared<MembershipView>();
    std::map<NodeId, std::int64_t> loads_;    // reported loads plus the placements since
    std::map<std::uint32_t, Address> hosted_; // by generation
    std::map<std::string_view, std::int64_t> counts_;
};

} // namespace janus::detail
