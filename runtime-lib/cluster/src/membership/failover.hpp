#pragma once
// Failover follows the store from one timeline to the next. It decides whether this node's grains
// must end because commits may be lost, and when this node may adopt the new timeline in the
// membership table. It keeps grains from changing owners until every member has followed. Timelines
// are compared only for equality, because a former primary can take over again.

#include <optional>
#include <set>

#include "membership/table_client.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

class Failover {
public:
    // `notify` is called when the store has given its verdict. It must lead to a call of `poll`.
    Failover(MembershipContext& context, TableClient const& table, std::function<void()> notify);

    // Call it when a heartbeat has found the table on another timeline, or for the first time. The
    // timeline may be adopted after `wait`.
    void begin_timeline(Duration wait);
    // Call it on evidence that the present timeline may lack commits.
    void on_possible_loss();
    // Call it after every successful heartbeat.
    void on_heartbeat();
    void poll() { following_.poll(); }
    // Decides until when queries may trust this node's server. Call it at every tick and heartbeat.
    void update_query_lease(bool is_peer_on_other_timeline);
    // Returns whether commits and replies wait for the other members, which may know of a loss or
    // still run queries on the former primary.
    bool is_awaiting_members() const { return awaits_members_until_ != BootTime::never(); }

    // Returns whether this node has the store's verdict on the present timeline.
    bool has_verdict() const noexcept { return judged_timeline_ == table_.state().timeline; }
    // Returns whether this node knows of a possible loss that the table does not record yet.
    bool must_record_loss() const noexcept { return must_record_loss_; }
    // Returns 0 until every member that reads this node's report can also read its verdict.
    std::uint64_t timeline_to_report() const { return must_record_loss_ ? 0 : judged_timeline_; }
    // Returns whether the member has reported the present timeline.
    bool has_reported(NodeId member) const;

    // Call it when this node begins to serve.
    void begin_serving();
    // Returns whether a failover since then may have lost commits.
    bool must_drop_grains() const noexcept { return grains_ == Grains::outdated; }
    // Call it when this node has a new member id, under which no former grain can write.
    void forget_grains() noexcept { grains_ = Grains::none; }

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

private:
    enum class Grains : std::uint8_t { none, current, outdated };

    PolledTask<> follow_failovers();
    void request_verdict();
    void outdate_grains();

    MembershipContext& context_;
    TableClient const& table_;
    std::function<void()> const notify_;

    std::set<std::uint64_t> seen_timelines_;
    bool is_timeline_reused_ = false; // the store has returned to an earlier timeline
    bool has_stale_adoption_ = false; // the table's adoption may date from that earlier time
    BootTime may_adopt_at_ = BootTime::forever();
    BootTime awaits_members_until_; // the end of the former timeline's query leases, until then

    Grains grains_ = Grains::none;
    std::uint64_t judged_timeline_ = 0;
    bool is_verdict_due_ = false;
    bool must_record_loss_ = false;
    std::optional<FencedStore::Verdict> verdict_; // the result of the running request
    PolledTask<> following_ = follow_failovers();
};

} // namespace janus::detail
