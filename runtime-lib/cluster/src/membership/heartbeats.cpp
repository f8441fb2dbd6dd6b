#include "membership/heartbeats.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

// A node that is not listed may be about to join, so its heartbeat is kept for a while.
constexpr Duration unlisted_heartbeat_lifetime = minutes(2);

} // namespace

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

} // namespace janus::detail
