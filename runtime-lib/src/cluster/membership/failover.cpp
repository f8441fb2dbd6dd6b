#include "membership/failover.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// A heartbeat that a synchronous standby has confirmed allows queries for this long. The time
// covers the next heartbeat, even if that one is slow.
constexpr Duration query_lease = milliseconds(2'500);
// The other members wait a little longer, which allows each clock to drift by 1 %.
constexpr Duration time_to_outlast_query_lease = milliseconds(2'600);

} // namespace

Failover::Failover(MembershipContext& context, TableClient const& table,
                   std::function<void()> notify)
    : context_(context), table_(table), notify_(std::move(notify))
{}

void Failover::begin_timeline(Duration wait, NodeId writer)
{
    std::uint64_t const timeline = table_.state().timeline;
    bool const is_first = seen_timelines_.empty();
    is_timeline_reused_ = has_stale_adoption_ = !seen_timelines_.insert(timeline).second;
    if (has_started_after_restore() || context_.should_inject(bugs::adopts_timeline_early)) {
        wait = Duration();
    }
    may_adopt_at_ = context_.now() + wait;
    if (!is_adopted() && !may_adopt()) {
        context_.log_once(
            LogLevel::warning,
            fmt::format("the store has failed over, and may have forgotten a member that is still "
                        "serving; no node can join for up to {} s. If you are sure that no node is "
                        "serving, as after a restore, run: janusc cluster reset",
                        wait.seconds() + 1));
    }
    if (is_first) {
        context_.store.stay_on(timeline);
        recovered_timeline_ = timeline;
        return;
    }
    may_write_at_ = context_.now() + time_to_outlast_query_lease;
    // If the cluster has continued without the writer, other nodes may have written its rows since.
    MembershipView const& stored = table_.view();
    bool const is_too_late =
        stored.find(writer) != nullptr ? !stored.is_live(writer) : is_adopted();
    if (is_too_late || context_.should_inject(bugs::writes_nothing_back)) {
        context_.store.forget();
    }
    recovered_timeline_ = 0;
    is_write_back_due_ = true;
}

// This also runs with a synchronous standby, because a failover tool can promote the wrong server.
PolledTask<> Failover::write_back()
{
    while (true) {
        co_await until([this] { return is_write_back_due_; });
        start_recovery();
        co_await until([this] { return recovery_.has_value(); });
        if (recovery_->restored != 0) {
            context_.metrics().store_rollbacks.increment();
            context_.log_once(LogLevel::warning,
                              fmt::format("the store failed over to a standby that lacked the last "
                                          "writes; states written back: {}",
                                          recovery_->restored));
        }
        has_lost_claims_ = has_lost_claims_ || !recovery_->is_whole;
        if (recovery_->has_failed) { // try again after the next successful heartbeat
            BootTime const contact = table_.state().contact;
            co_await until([&] { return table_.state().contact != contact; });
            is_write_back_due_ = true;
        } else if (!is_write_back_due_) { // otherwise the store has failed over once more
            recovered_timeline_ = table_.state().timeline;
        }
    }
}

void Failover::start_recovery()
{
    is_write_back_due_ = false;
    recovery_.reset();
    Net& net = context_.peers.net();
    context_.store.recover(table_.state().timeline, [this, &net](RecoveringStore::Recovery result) {
        net.after(0, [this, result] {
            recovery_ = result;
            notify_();
        });
    });
}

void Failover::on_heartbeat()
{
    if (table_.state().replication != Replication::none) {
        context_.store.note_standby();
    }
    if (table_.state().timeline == 0 || !is_recovered()) {
        return;
    }
    bool const have_all_reported =
        std::ranges::all_of(table_.view().members, [this](Member const& member) {
            return !member.is_live() || has_reported(member.id);
        });
    if (!have_all_reported && context_.now() < may_write_at_) {
        return;
    }
    may_write_at_ = BootTime::never();
    context_.store.allow(is_adopted() && have_all_reported ? RecoveringStore::Access::all
                                                           : RecoveringStore::Access::own_rows);
    if (context_.now() - aged_at_ > RecentWrites::aging_period) {
        aged_at_ = context_.now();
        context_.store.age();
    }
}

// A former primary can commit no heartbeat once its synchronous standby has been promoted. Without
// such a standby, only the other members can reveal the promotion.
void Failover::update_query_lease(bool is_peer_on_other_timeline)
{
    BootTime end = BootTime::forever();
    if (is_peer_on_other_timeline) {
        end = BootTime::never();
    } else if (table_.state().replication == Replication::synchronous) {
        end = table_.state().contact + query_lease;
    }
    context_.store.trust_server_until(context_.clock(), nanoseconds(end.nanoseconds));
}

// The write has adopted the timeline if that was allowed when the request was sent.
void Failover::on_view_written()
{
    if (table_.state().contact >= may_adopt_at_) {
        has_stale_adoption_ = false;
    }
}

bool Failover::is_adopted() const
{
    std::uint64_t const timeline = table_.state().timeline;
    return timeline == 0 || (table_.view().settings.timeline == timeline && !has_stale_adoption_);
}

// On a timeline that is in use for the second time, an old report may date from the first time.
bool Failover::has_reported(NodeId member) const
{
    Heartbeats const& heartbeats = table_.heartbeats();
    return heartbeats.timeline_of(member) == table_.state().timeline &&
           (!is_timeline_reused_ || heartbeats.has_risen(member));
}

} // namespace janus::detail
