#pragma once
// Membership: this node as a member of its cluster. Each second it beats in the table and reads it;
// whenever the roster differs from what this node knows (a death, a vote, its own joining or
// leaving), it proposes another by compare-and-swap. Declared dead, it joins again as a new member.
// On the network's thread, so that busy workers do not look like death.

#include "membership/heartbeats.hpp"
#include "membership/lease.hpp"
#include "membership/probes.hpp"
#include "store/recovering_store.hpp"

namespace janus::detail {

class Membership final : Probes::Owner {
public:
    struct Settings {
        Member self;               // but for id and status
        bool numbers_its_name;     // with the first free number
        std::int64_t grace_period; // milliseconds
    };

    class Listener {
    public:
        // Also when this node has become another member.
        virtual void on_membership_changed(MembershipView const& membership, NodeId self) = 0;
        virtual void loads_changed(std::map<NodeId, std::int64_t> loads) = 0;
        virtual NodeReport report() = 0;
        // A line with the reason, and one with the remedy. It goes on trying.
        virtual void cannot_join(std::string const& why) = 0;

    protected:
        ~Listener() = default;
    };

    // All outlive it. Any thread; throws StoreError.
    Membership(Settings settings, RecoveringStore& store, Peers& peers, Clock& clock, Lease& lease,
               Listener& listener);

    void start();
    // No more grains are placed here.
    void begin_draining();
    // It serves no more, and says so.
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
    std::vector<NodeId> former_selves_; // a failover may bring several back
    std::unique_ptr<Probes> probes_;
    MembershipView membership_; // the newest that it has heard of
    MembershipView stored_;     // as the table last showed it
    std::string document_;      // the same
    std::uint64_t version_ = 0;
    std::uint64_t timeline_ = 0;  // likewise
    std::uint64_t recovered_ = 0; // the timeline that has all writes of this node
    bool is_recovering_ = false;
    std::int64_t unlisted_until_ = Probes::never; // members that a failover forgot may write back
    std::int64_t aged_ = 0;                       // when the store's recent writes were
    Heartbeats heartbeats_;

    bool is_draining_ = false;
    bool is_leaving_ = false;
    bool knows_revived_ = false; // a member that this one has given up for good
    bool is_exchanging_ = false;
    bool has_failed_ = false; // the last exchange
    std::int64_t next_heartbeat_ = Probes::never;
    std::int64_t contact_ = Probes::never; // when the last beat was sent that succeeded
    std::int64_t lapsed_ = Probes::never;  // when it last was without its lease
    std::int64_t listed_ = Probes::never;  // when it first saw itself in the roster
    std::int64_t next_attempt_ = Probes::never;
    std::string last_logged_; // last, in the log

    std::unique_ptr<MemberTable> const table_; // last: its thread calls back
};

} // namespace janus::detail
