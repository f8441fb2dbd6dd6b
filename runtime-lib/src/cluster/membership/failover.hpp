#pragma once
// Failover follows the store from one timeline to the next. It writes back the commits that the new
// primary lacks, decides when this node may adopt the new timeline in the membership table, and
// keeps grains from changing owners until every member has written back. Timelines are compared
// only for equality, because a former primary can take over again.

#include <optional>
#include <set>

#include "membership/table_client.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

class Failover {
public:
    // `notify` is called when a write-back has ended. It must lead to a call of `poll`.
    Failover(MembershipContext& context, TableClient const& table, std::function<void()> notify);

    // Call it when a heartbeat has found the table on another timeline, or for the first time. The
    // timeline may be adopted after `wait`. `writer` is the member that made this node's writes.
    void begin_timeline(Duration wait, NodeId writer);
    // Call it after every successful heartbeat.
    void on_heartbeat();
    void poll() { write_back_.poll(); }
    // Decides until when queries may trust this node's server. Call it at every tick and heartbeat.
    void update_query_lease(bool is_peer_on_other_timeline);
    // Returns whether commits wait, because a member may still run queries on the former primary.
    bool is_delaying_writes() const { return may_write_at_ != BootTime::never(); }

    // Returns the timeline that has all writes of this node, or 0 while they are being written
    // back.
    std::uint64_t recovered_timeline() const noexcept { return recovered_timeline_; }
    bool is_recovered() const noexcept { return recovered_timeline_ == table_.state().timeline; }
    // Returns whether the last write-back found that the store has lost claims of this node.
    bool has_lost_claims() const noexcept { return has_lost_claims_; }
    // Call it when this node has dropped the grains whose claims were lost.
    void forget_claims() noexcept { has_lost_claims_ = false; }

    // Returns whether the table has adopted its present timeline, so that nodes may join and vote.
    bool is_adopted() const;
    bool may_adopt() const { return context_.now() >= may_adopt_at_; }
    // Returns whether this node has started on a server that an operator has recovered to a point
    // in time. The members from before that recovery need not be waited for.
    bool has_started_after_restore() const
    {
        return table_.state().is_restored && seen_timelines_.size() == 1;
    }
    // Call it when this node has replaced the view.
    void on_view_written();
    // Returns whether the member has reported that it has written back on the present timeline.
    bool has_reported(NodeId member) const;

private:
    PolledTask<> write_back();
    void start_recovery();

    MembershipContext& context_;
    TableClient const& table_;
    std::function<void()> const notify_;

    std::set<std::uint64_t> seen_timelines_;
    bool is_timeline_reused_ = false; // the store has returned to an earlier timeline
    bool has_stale_adoption_ = false; // the table's adoption may date from that earlier time
    BootTime may_adopt_at_ = BootTime::forever();
    BootTime may_write_at_; // when the query leases of the former timeline end, until they have

    std::uint64_t recovered_timeline_ = 0;
    bool is_write_back_due_ = false;
    bool has_lost_claims_ = false;
    std::optional<RecoveringStore::Recovery> recovery_; // the result of the running write-back
    BootTime aged_at_; // when the store last aged the writes that it remembers
    PolledTask<> write_back_ = write_back();
};

} // namespace janus::detail
