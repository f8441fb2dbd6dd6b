#pragma once
// The parts that a node has only under `--cluster`.

#include <vector>

#include <janus/cluster.hpp>
#include <janus/options.hpp>

#include "membership/membership.hpp"
#include "message/runtime.hpp"
#include "placement/drain.hpp"
#include "placement/placement.hpp"
#include "placement/reach.hpp"
#include "rebalancing/load_balancer.hpp"
#include "roles/cluster_network.hpp"
#include "roles/member_extension.hpp"
#include "seams/lock.hpp"
#include "session/sessions.hpp"

namespace janus::detail {

class ClusterWatchers;

/// ClusterMember combines the parts that a node has only under `--cluster`: network, peers,
/// membership and placement. It outlives the node's runtime. Its public members may be called on
/// any thread except the network thread.
class ClusterMember final : public NodeDirectory, MembershipListener {
public:
    /// Uses real TCP if `net` is null. Leases are measured on `clock`. Throws ClusterError.
    ClusterMember(Options const& options, Net* net, Clock& clock, GrainHost& host);
    ~ClusterMember();

    /// Attaches the extensions, starts listening and asks to join the cluster. Throws ClusterError
    /// and StoreError.
    void start(std::vector<MemberExtension*> extensions);
    /// Blocks until the node holds a lease. Throws ClusterError if the node conflicts with the
    /// cluster's settings or members, or is asked to end before it has joined.
    void wait_until_joined();

    /// Tells the other members that the node is no longer starting.
    void begin_serving();
    /// Returns whether any other member is neither starting nor draining.
    bool has_serving_peer();
    /// Marks the node as not ready, and asks the program to end after --drain-delay.
    void request_end();
    /// Starts migrating this node's grains to other nodes.
    void begin_draining();
    /// Returns whether no grain, reply, hosted child, session or extension still needs this node.
    bool has_drained() const;
    /// Returns whether a message for another member would be lost if this node ended now.
    bool has_undelivered_messages();
    /// Gives up the lease and announces that this node has left. `is_member` then becomes false.
    void begin_leaving();
    /// Stops the network and revokes the lease. Call it before the runtime's threads end.
    void disconnect();

    NodeId member_id() const noexcept { return peers_.self(); }
    bool is_member() { return placement_.membership()->is_live(member_id()); }
    /// Returns whether this node hosts any grain.
    bool has_grains();
    bool has_grains_without_lease() { return !lease_.is_held() && has_grains(); }
    /// Returns why the node is not ready, or an empty string if it is ready.
    std::string readiness_problem();
    /// Returns the name under which this node was last listed.
    String name();
    /// These two subscribe an actor to the events of `cluster.watch`, and end its subscription.
    void add_watcher(ActorRef<ClusterEvent> const& actor);
    void remove_watcher(ActorRef<ClusterEvent> const& actor);
    /// Returns how often it has been called before, so that nodes can be chosen in turn.
    std::uint64_t count_actor_start() noexcept { return actor_starts_++; }
    Peers& peers() noexcept { return peers_; }
    Placement& placement() noexcept { return placement_; }
    Sessions& sessions() noexcept { return sessions_; }

    NodeId home_of(Address actor) noexcept override { return peers_.home_of(actor); }
    std::string describe(NodeId node) override;

private:
    void on_view_changed(ViewChange const& change) override;
    void on_heartbeats(Heartbeats const& heartbeats) override;
    void on_grains_lost() override { placement_.host.wake_all(); }
    void on_join_refused(std::string const& why) override;
    void log_view(ViewChange const& change);
    void update_peers(ViewChange const& change);
    bool is_listed_as_starting();
    void notify_service_manager_if_ready();
    void hand_over_if_starting();
    NodeReport report();
    void note_lost_node();

    Options const& options_;
    Runtime& runtime_;
    Clock& clock_;
    ClusterNetwork network_;
    Lease lease_;
    Peers peers_;
    Placement placement_;
    Sessions sessions_{placement_};
    std::vector<MemberExtension*> extensions_;
    Drain drain_;
    ReachMonitor reach_{placement_, [this] { membership_->give_up_rows(); }};
    Rebalancer rebalancer_{placement_};
    std::unique_ptr<ClusterWatchers> const watchers_;
    std::unique_ptr<Membership> membership_;

    Lock lock_;           // guards the two strings
    String own_name_;     // under which this node was last listed
    std::string refusal_; // the reason and the hint with which this node was last refused
    std::uint32_t handover_cursor_ = 0; // see `hand_over_if_starting`
    std::atomic<bool> has_reported_readiness_{false};
    std::atomic<bool> is_ending_{false};
    std::atomic<std::uint64_t> actor_starts_{0};
};

} // namespace janus::detail
