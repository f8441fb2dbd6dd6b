// Heartbeats measures for how long each counter has stood still. TableClient paces the requests
// that supply those observations, and backs off when its compare-and-swap loses.

#include "membership/table_client.hpp"

#include <algorithm>

#include "activation/grain_host.hpp"
#include "commit/grain_metrics.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// A node that is not listed may be about to join, so its heartbeat is kept for a while.
constexpr Duration unlisted_heartbeat_lifetime = minutes(2);

// After a longer gap between two successful heartbeats, the other nodes may not have reached the
// store either, so their silence during the gap is not held against them.
constexpr Duration max_heartbeat_gap = seconds(3);
// The pauses of a node grow by this time with each node that uses the table, so that all nodes
// together add about 1,000 requests per second to their heartbeats.
constexpr Duration pause_per_node = milliseconds(1);
// The backoff after a lost swap doubles twice, which makes it one second with 256 nodes.
constexpr std::int64_t max_backoff_factor = 4;

Duration pause_among(Heartbeats const& nodes)
{
    return pause_per_node * static_cast<std::int64_t>(std::max<std::size_t>(nodes.size(), 1));
}

} // namespace

// -- heartbeats

Duration Heartbeats::time_to_outlast(Duration grace_period)
{
    return grace_period + milliseconds(grace_period.millis() / 20) + seconds(1);
}

void Heartbeats::observe(std::vector<Heartbeat> all, MembershipView const& view, BootTime now)
{
    // A failover may restore a member whose heartbeat is then deleted. That member must still count
    // as silent.
    std::vector<NodeId> stored(all.size());
    std::ranges::transform(all, stored.begin(), &Heartbeat::node);
    std::ranges::sort(stored);
    for (Member const& member : view.members) {
        if (member.is_live() && !std::ranges::binary_search(stored, member.id)) {
            all.push_back({.node = member.id});
        }
    }
    auto before = std::exchange(all_, {});
    observed_at_ = now;
    for (Heartbeat& heartbeat : all) {
        bool const is_known = all_.insert(before.extract(heartbeat.node)).inserted;
        Observation& observation = all_[heartbeat.node];
        if (!is_known || observation.last.counter != heartbeat.counter) {
            observation.still_since = now;
            observation.has_risen = is_known;
        }
        if (observation.last.report != heartbeat.report) {
            observation.report = NodeReport::read(heartbeat.report);
        }
        observation.last = std::move(heartbeat);
    }
}

Heartbeats::Observation const& Heartbeats::find(NodeId node) const
{
    static Observation const unknown;
    auto const found = all_.find(node);
    return found == all_.end() ? unknown : found->second;
}

Duration Heartbeats::silence_of(NodeId node) const
{
    return all_.contains(node) ? observed_at_ - find(node).still_since : Duration();
}

std::vector<NodeId> Heartbeats::obsolete(MembershipView const& view) const
{
    std::vector<NodeId> found;
    for (auto const& [node, observation] : all_) {
        if (view.find(node) != nullptr ? !view.is_live(node)
                                       : silence_of(node) > unlisted_heartbeat_lifetime) {
            found.push_back(node);
        }
    }
    return found;
}

std::set<NodeId> Heartbeats::overdue() const
{
    std::set<NodeId> found;
    for (auto const& [node, observation] : all_) {
        if (silence_of(node) > overdue_after) {
            found.insert(node);
        }
    }
    return found;
}

std::map<NodeId, std::int64_t> Heartbeats::loads() const
{
    std::map<NodeId, std::int64_t> found;
    for (auto const& [node, observation] : all_) {
        found[node] = observation.report.load();
    }
    return found;
}

// -- the client of the table

TableClient::TableClient(MembershipContext& context, std::function<void()> on_due)
    : context_(context), on_due_(std::move(on_due)), table_(context.store.open_members())
{}

void TableClient::read_early()
{
    if (std::exchange(is_early_read_planned_, true)) {
        return;
    }
    Duration const wait = read_early_at_ + pause_among(heartbeats_) - context_.now();
    context_.peers.net().after(std::max(wait, Duration()).millis(), [this] {
        is_early_read_planned_ = false;
        read_early_at_ = context_.now();
        make_heartbeat_due();
        on_due_();
    });
}

// The first loss is retried at once, because it usually means only that the last read was old.
void TableClient::on_swap_lost()
{
    if (!swap_backoff_) {
        Duration const pause = pause_among(heartbeats_);
        swap_backoff_.emplace(pause, pause * max_backoff_factor);
        return;
    }
    swapping_ = Swapping::backing_off;
    Duration const wait = swap_backoff_->next(context_.peers.runtime().random());
    context_.peers.net().after(wait.millis(), [this] {
        swapping_ = Swapping::must_read;
        make_heartbeat_due();
        on_due_();
    });
}

void TableClient::send(TableRequest request, Duration interval, Done done)
{
    JANUS_ASSERT(!is_sending_ && request.heartbeat_node != 0);
    request.version = state_.version;
    request.timeline = state_.timeline;
    request.forgotten = heartbeats_.obsolete(view_);
    is_sending_ = true;
    next_heartbeat_ = context_.now() + interval;
    bool const is_swap = !request.document.empty();
    JANUS_ASSERT(!is_swap || may_swap());
    if (may_swap() && !is_swap) {
        swap_backoff_.reset(); // nothing is left to write
    } else if (swapping_ == Swapping::must_read) {
        swapping_ = Swapping::allowed;
    }
    auto finish = [this, self = request.heartbeat_node, sent_at = context_.now(), is_swap,
                   done = std::move(done)](TableResult result) {
        TableState const previous = state_;
        is_sending_ = false;
        Outcome::Kind const kind = on_result(std::move(result), self, sent_at);
        if (kind == Outcome::replaced) {
            swap_backoff_.reset();
        } else if (kind == Outcome::read && is_swap) {
            on_swap_lost();
        }
        done({kind, previous});
    };
    table_->exchange(std::move(request), [&net = context_.peers.net(), finish](TableResult result) {
        net.after(0, [finish, result = std::move(result)]() mutable { finish(std::move(result)); });
    });
}

TableClient::Outcome::Kind TableClient::on_result(TableResult result, NodeId self, BootTime sent_at)
{
    if (!result.failure.empty()) {
        on_failure(result.failure);
        return Outcome::failed;
    }
    if (result.document != document_) {
        std::optional<MembershipView> found = MembershipView::read(result.document);
        if (!found) {
            on_failure("the membership table cannot be read");
            return Outcome::unreadable;
        }
        view_ = *std::move(found);
        document_ = std::move(result.document);
    }
    if (std::exchange(has_failed_, false)) {
        context_.log_once(LogLevel::warning, "the store is reachable again");
    }

    // Versions and counters repeat on a new timeline, so they cannot be compared with earlier ones.
    bool const is_same_timeline = result.timeline == state_.timeline;
    std::uint64_t const own_counter = heartbeats_.counter_of(self);
    if (!is_same_timeline || sent_at - state_.contact > max_heartbeat_gap) {
        heartbeats_.restart();
    }
    heartbeats_.observe(std::move(result.heartbeats), view_, context_.now());
    bool const lacks_writes =
        result.version < state_.version ||
        (view_.is_active(self) && heartbeats_.counter_of(self) <= own_counter);
    if (result.version != state_.version) {
        paused_until_ = BootTime::never();
    }
    state_ = {result.version, result.timeline,    result.replication,
              sent_at,        result.is_restored, result.is_emptied};
    if (is_same_timeline && lacks_writes) {
        heartbeats_.restart();
        return Outcome::rolled_back;
    }
    return result.was_replaced ? Outcome::replaced : Outcome::read;
}

void TableClient::on_failure(std::string const& failure)
{
    has_failed_ = true;
    host_of(context_.peers.runtime()).outage().note_failure();
    context_.peers.runtime().get<GrainMetrics>().store_errors.increment("members");
    context_.log_once(LogLevel::error, "no heartbeat: " + failure);
}

} // namespace janus::detail
