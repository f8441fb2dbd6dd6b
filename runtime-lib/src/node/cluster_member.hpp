#pragma once
// ClusterMember combines the parts that a node has only under `--cluster`: network, peers,
// membership and placement. It outlives the node's runtime. Its public members may be called on any
// thread except the network thread.

#include <janus/cluster.hpp>
#include <janus/options.hpp>

#include "membership/membership.hpp"
#include "placement/balancer.hpp"

namespace janus::detail {

class ClusterMember final : public NodeDirectory, Membership::Listener {
public:
    // Uses real TCP if `net` is null. Leases are measured on `clock`. Throws ClusterError.
    ClusterMember(Options const& options, Net* net, Clock& clock, GrainHost& host);
    ~ClusterMember();

    // Starts listening and asks to join the cluster. Throws ClusterError and StoreError.
    void start();
    // Blocks until the node holds a lease. Throws ClusterError if the node conflicts with the
    // cluster's settings or members, or is asked to end before it has joined.
    void wait_until_joined();

    // Marks the node as not ready, and asks the program to end after --drain-delay.
    void request_end();
    // Starts migrating this node's grains to other nodes.
    void begin_draining();
    bool has_drained() const noexcept { return has_drained_; }
    void begin_leaving();
    // Stops the network and revokes the lease. Call it before the runtime's threads end.
    void disconnect();

    bool is_member() { return placement_.membership()->is_live(lease_.holder()); }
    // Returns why the node is not ready, or an empty string if it is ready.
    std::string readiness_problem();
    String name();
    void add_watcher(ActorRef<ClusterEvent> const& actor);
    Peers& peers() noexcept { return peers_; }
    Placement& placement() noexcept { return placement_; }

    NodeId home_of(Address actor) noexcept override { return peers_.home_of(actor); }
    std::string describe(NodeId node) override;
    bool can_accept(Address actor, bool is_strict) noexcept override;
    void request_abandoned(Cell& peer) noexcept override;

private:
    void on_membership_changed(MembershipView const& membership, NodeId self) override;
    void loads_changed(std::map<NodeId, std::int64_t> loads) override;
    NodeReport report() override;
    void cannot_join(std::string const& why) override;

    Member describe_self();
    void announce(Member const& member, bool is_first_sight);
    void notify_watchers_of(Member const& member, bool was_active);

    Options const& options_;
    Runtime& runtime_;
    Clock& clock_;
    std::unique_ptr<Net> const tcp_; // null if the constructor was given a net
    std::unique_ptr<Net> const tls_;
    Net& net_;
    Lease lease_;
    Peers peers_;
    Placement placement_;
    Balancer balancer_;
    std::unique_ptr<Membership> membership_;
    std::vector<ActorRef<ClusterEvent>> watchers_; // used only on the network thread

    std::atomic<bool> is_ending_{false};
    std::atomic<bool> has_drained_{false};
    Lock lock_;
    String name_;
    std::string refusal_;
};

} // namespace janus::detail
