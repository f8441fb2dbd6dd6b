#pragma once
// Membership keeps this node in its cluster. Every second it writes a heartbeat and reads the
// membership table. When the stored view lacks something that this node knows (a death, a vote, its
// own joining or leaving), it proposes a new view by compare-and-swap. If the node is declared
// dead, it rejoins as a new member. It runs on the network thread, so that busy workers do not make
// the node look dead.

#include "membership/heartbeats.hpp"
#include "membership/lease.hpp"
#include "membership/probes.hpp"
#include "store/recovering_store.hpp"

namespace janus::detail {

class Membership final : Probes::Owner {
public:
    struct Settings {
        Member self;               // the id and status are filled in later
        bool numbers_its_name;     // append the first free number to the name
        std::int64_t grace_period; // milliseconds
    };

    class Listener {
    public:
        // Also called when this node has rejoined with a new id.
        virtual void on_membership_changed(MembershipView const& membership, NodeId self) = 0;
        virtual void loads_changed(std::map<NodeId, std::int64_t> loads) = 0;
        virtual NodeReport report() = 0;
        // `why` has one line with the reason and one with a hint. The node keeps trying to join.
        virtual void cannot_join(std::string const& why) = 0;

    protected:
        ~Listener() = default;
    };

    // The references must outlive this object. It may be constructed on any thread. Throws
    // StoreError.
    Membership(Settings settings, RecoveringStore& store, Peers& peers, Clock& clock, Lease& lease,
               Listener& listener);

    void start();
    // Announces that no more grains should be placed on this node.
    void begin_draining();
    // Gives up the lease and announces that this node has left.
    void leave();

private:
    MembershipView const& membership() const override { return membership_; }
    void learn(MembershipView membership) override;
    bool may_grant_lease() const override;
    void reconsider() override;
    void heartbeat_soon() override;

    std::int64_t now() const { return clock_.boot_nanoseconds() / 1'000'000; }
    std::int64_t wall_time() const { return clock_.wall_nanoseconds() / 1'000'000; }
    void tick();
    void begin_as_new_member();
    void exchange();
    void exchanged(TableResult result, std::int64_t sent, std::uint64_t view);
    void log_once(LogLevel level, std::string line);

    // -- failover.cpp
    void follow_timeline(std::uint64_t timeline);
    void recovered(std::uint64_t timeline, RecoveringStore::Recovery const& recovery);
    bool may_have_died(std::uint64_t timeline) const;
    void rejoin_after_loss();

    // -- proposals.cpp
    void propose(TableRequest& request);
    void update_own_entry(MembershipView& next);
    void remove_the_dead(MembershipView& next, TableRequest& request) const;
    void vote(MembershipView& next);
    void apply_to_join(MembershipView& next);
    bool can_join(MembershipView const& membership);
    void finish_joining(MembershipView& next);

    Settings const settings_;
    RecoveringStore& store_;
    Peers& peers_;
    Clock& clock_;
    Lease& lease_;
    Listener& listener_;

    NodeId self_ = 0;
    std::vector<NodeId> former_selves_; // a failover may restore several former ids
    std::unique_ptr<Probes> probes_;
    MembershipView membership_; // the newest view that this node has seen
    MembershipView stored_;     // the view that the table last returned
    std::string document_;      // the encoding of `stored_`
    std::uint64_t version_ = 0;
    std::uint64_t timeline_ = 0;  // the timeline that the table last returned
    std::uint64_t recovered_ = 0; // the timeline that has all writes of this node
    bool is_recovering_ = false;
    std::int64_t unlisted_until_ = Probes::never; // deadline for members lost in a failover
    std::int64_t aged_ = 0;                       // when the store last aged its recent writes
    Heartbeats heartbeats_;

    bool is_draining_ = false;
    bool is_leaving_ = false;
    bool knows_revived_ = false; // a member that this node saw die is listed as live
    bool is_exchanging_ = false;
    bool has_failed_ = false; // the last exchange with the membership table failed
    std::int64_t next_heartbeat_ = Probes::never;
    std::int64_t contact_ = Probes::never; // when the last successful heartbeat was sent
    std::int64_t lapsed_ = Probes::never;  // when this node was last without a lease
    std::int64_t listed_ = Probes::never;  // when this node first appeared in the view
    std::int64_t next_attempt_ = Probes::never;
    std::string last_logged_;

    std::unique_ptr<MemberTable> const table_; // last, because its thread calls back
};

} // namespace janus::detail
