#include "membership/heartbeats.hpp"

namespace janus::detail {

void Heartbeats::observe(std::vector<Heartbeat> all, std::int64_t now, bool after_gap)
{
    auto const before = std::exchange(all_, {});
    observed_ = now;
    for (Heartbeat& one : all) {
        auto const known = before.find(one.node);
        bool const is_known = known != before.end() && !after_gap;
        bool const is_still = is_known && known->second.last.counter == one.counter;
        NodeReport const report = is_known && known->second.last.report == one.report
                                      ? known->second.report
                                      : NodeReport::read(one.report);
        Watched& watched = all_[one.node];
        watched = {std::move(one), is_still ? known->second.still_since : now,
                   is_known && !is_still, report};
    }
}

std::uint64_t Heartbeats::counter_of(NodeId node) const
{
    return all_.contains(node) ? all_.at(node).last.counter : 0;
}

std::uint64_t Heartbeats::timeline_of(NodeId node) const
{
    return all_.contains(node) ? all_.at(node).report.timeline : 0;
}

bool Heartbeats::has_ended(NodeId node) const
{
    return all_.contains(node) && all_.at(node).last.has_ended;
}

bool Heartbeats::is_heartbeating(NodeId node) const
{
    return all_.contains(node) && all_.at(node).has_risen;
}

// The member counts its grace period from an earlier moment than this node does, and the extra 5 %
// cover clock drift. After a power cut, the heartbeat's age on the store's clock shortens the wait.
bool Heartbeats::is_silent(Member const& member, std::int64_t grace_period) const
{
    if (!all_.contains(member.id)) {
        return false;
    }
    Watched const& watched = all_.at(member.id);
    std::int64_t const still = observed_ - watched.still_since;
    std::int64_t const enough = grace_period + grace_period / 20 + 1'000;
    return member.status == Member::joining
               ? still > 4'000
               : still > enough || (still > 6'000 && watched.last.age > enough);
}

std::vector<NodeId> Heartbeats::obsolete(MembershipView const& membership) const
{
    std::vector<NodeId> found;
    for (auto const& [node, watched] : all_) {
        // A node that is not listed may be about to join, so its heartbeat is kept for an hour.
        if (membership.find(node) != nullptr ? !membership.is_live(node)
                                             : watched.last.age > 3'600'000) {
            found.push_back(node);
        }
    }
    return found;
}

std::map<NodeId, std::int64_t> Heartbeats::loads() const
{
    std::map<NodeId, std::int64_t> found;
    for (auto const& [node, watched] : all_) {
        found[node] = watched.report.load();
    }
    return found;
}

} // namespace janus::detail
