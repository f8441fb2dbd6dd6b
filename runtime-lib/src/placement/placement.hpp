#pragma once
// Placement: what the routes of one node share: the members as it knows them, the grains that it
// hosts, and the choice of a node for one that has none. Any thread.

#include <map>

#include "grain/grain_host.hpp"
#include "grain/grain_route.hpp"
#include "membership/lease.hpp"
#include "membership/membership_view.hpp"
#include "message/shared_request.hpp"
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
    // How many grains each member hosts.
    std::map<NodeId, std::int64_t> loads();
    void set_loads(std::map<NodeId, std::int64_t> loads);

    // The less loaded of two random members that can host it (Mitzenmacher, "The power of two
    // choices"). Those that drain or know only an older revision come last. 0 if there is none.
    NodeId choose(GrainType const& type, std::uint32_t revision);
    // The same among other nodes that do not drain.
    NodeId choose_another(GrainType const& type);
    bool has_another(GrainType const& type);

    void add_hosted(Address grain, GrainType const& type);
    void remove_hosted(Address grain, GrainType const& type);
    // The next ones after `cursor`, which moves on, and back to 0 at the end.
    std::vector<Address> hosted(std::uint32_t& cursor, std::size_t limit);
    // By the name of the type.
    std::map<std::string_view, std::int64_t> counts();

    // A request has gone along with its grain, and its answer will pass this node.
    void relay(ReplySlot& request);
    bool is_relaying();

    std::shared_ptr<void const> const migrations =
        std::make_shared<char>(); // a drain waits for holders
    GrainHost& host;
    Peers& peers;
    Lease const& lease;
    std::atomic<bool> is_draining{false};
    /// Set at the end of a drain. From then on no other node may send to a grain on this one.
    std::atomic<bool> is_leaving{false};

private:
    // Under the lock.
    std::vector<NodeId> candidates(GrainType const& type, std::uint32_t revision, bool is_move);
    NodeId pick(std::vector<NodeId> const& nodes);

    Lock lock_;
    std::shared_ptr<MembershipView const> membership_ = std::make_shared<MembershipView>();
    std::map<NodeId, std::int64_t> loads_;    // with the choices since they were reported
    std::map<std::uint32_t, Address> hosted_; // by generation
    std::map<std::string_view, std::int64_t> counts_;
    std::vector<SharedRequest> relayed_;
};

} // namespace janus::detail
