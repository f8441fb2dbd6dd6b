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

void Failover::begin_timeline(Duration wait)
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
        judged_timeline_ = timeline;
        return;
    }
    awaits_members_until_ = context_.now() + time_to_outlast_query_lease;
    judged_timeline_ = 0;
    is_verdict_due_ = true;
}

PolledTask<> Failover::follow_failovers()
{
    while (true) {
        co_await until([this] { return is_verdict_due_; });
        request_verdict();
        co_await until([this] { return verdict_.has_value(); });
        if (verdict_ == FencedStore::Verdict::may_have_lost) {
            on_possible_loss();
        }
        if (verdict_ == FencedStore::Verdict::unknown) { // ask again after the next heartbeat
            BootTime const contact = table_.state().contact;
            co_await until([&] { return table_.state().contact != contact; });
            is_verdict_due_ = true;
        } else if (!is_verdict_due_) { // otherwise the store has failed over once more
            judged_timeline_ = table_.state().timeline;
        }
    }
}

void Failover::request_verdict()
{
    is_verdict_due_ = false;
    verdict_.reset();
    Net& net = context_.peers.net();
    context_.store.follow_failover(table_.state().timeline, [this, &net](auto verdict) {
        net.after(0, [this, verdict] {
            verdict_ = verdict;
            notify_();
        });
    });
}

void Failover::on_possible_loss()
{
    must_record_loss_ = true;
    outdate_grains();
}

void Failover::begin_serving()
{
    grains_ = Grains::current;
    context_.store.lossy_timeline = table_.view().settings.lossy_timeline;
}

void Failover::outdate_grains()
{
    if (grains_ == Grains::current && !context_.should_inject(bugs::keeps_outdated_grains)) {
        grains_ = Grains::outdated;
        context_.store.allow(FencedStore::Access::none);
    }
}

void Failover::on_heartbeat()
{
    std::uint64_t const lossy_timeline = table_.view().settings.lossy_timeline;
    if (lossy_timeline != context_.store.lossy_timeline) {
        outdate_grains();
    }
    if (!has_verdict()) {
        return;
    }
    context_.store.on_heartbeat();
    if (table_.state().timeline == 0) {
        return;
    }
    must_record_loss_ = must_record_loss_ && lossy_timeline != table_.state().timeline;
    bool const have_all_reported =
        std::ranges::all_of(table_.view().members, [this](Member const& member) {
            return !member.is_live() || has_reported(member.id);
        });
    if (!have_all_reported && context_.now() < awaits_members_until_) {
        return;
    }
    awaits_members_until_ = BootTime::never();
    if (!must_drop_grains()) {
        context_.store.allow(is_adopted() && have_all_reported ? FencedStore::Access::all
                                                               : FencedStore::Access::own_rows);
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
