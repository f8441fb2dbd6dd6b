#include "rebalancing/leveller.hpp"

#include <algorithm>
#include <cmath>

#include "placement/route.hpp"
#include "rebalancing/conditions.hpp"

namespace janus::detail {

namespace {

// The counts that the members report mostly reflect one iteration before the next begins.
constexpr Duration levelling_interval = seconds(2);
// A node receives grains while it has less than this share of the mean.
constexpr double underfilled_share = 0.9;
// A node gives away only this share of its excess at a time, because the counts may be outdated.
constexpr double migrated_share = 0.5;
// A smaller difference between two nodes is not worth a migration.
constexpr std::int64_t min_count_difference = 10;
// An iteration migrates about one batch of the store, or 1 % of the grains of a large node.
constexpr double max_levelled_grains = 256;
constexpr double max_levelled_share = 0.01;

} // namespace

std::map<NodeId, std::int64_t> plan_levelling(std::map<NodeId, std::int64_t> const& counts,
                                              NodeId self, std::int64_t own)
{
    double mean = 0;
    for (auto const& [node, count] : counts) {
        mean += static_cast<double>(count) / static_cast<double>(counts.size());
    }
    double total_deficit = 0;
    for (auto const& [node, count] : counts) {
        total_deficit += std::max(mean - static_cast<double>(count), 0.0);
    }
    double const given =
        std::min((static_cast<double>(own) - mean) * migrated_share,
                 std::max(max_levelled_grains, static_cast<double>(own) * max_levelled_share));
    std::map<NodeId, std::int64_t> plan;
    for (auto const& [node, count] : counts) {
        if (given > 0 && node != self && static_cast<double>(count) < mean * underfilled_share &&
            own - count >= min_count_difference) {
            double const share = (mean - static_cast<double>(count)) / total_deficit;
            plan[node] = static_cast<std::int64_t>(std::ceil(given * share));
        }
    }
    return plan;
}

void Leveller::start()
{
    placement_.peers.net().after(levelling_interval.millis(), [this] {
        level();
        start();
    });
}

void Leveller::level()
{
    if (!may_rebalance(placement_)) {
        return;
    }
    auto const membership = placement_.membership();
    auto counts = placement_.chooser.loads();
    NodeId const self = placement_.lease.holder();
    auto const reach = placement_.chooser.reach();
    std::erase_if(counts, [&](auto const& count) {
        return !membership->is_active(count.first) ||
               !membership->find(count.first)->is_serving() ||
               (count.first != self && reach->lagging.contains(count.first));
    });
    std::int64_t own = 0;
    for (auto const& [type, count] : placement_.hosted.counts()) {
        own += count;
    }
    // Grains that are new since the last report do not count, because the others' do not either.
    own = std::min(own, counts[self]);
    for (auto const& [node, count] : plan_levelling(counts, self, own)) {
        for (Address const grain :
             placement_.next_hosted(cursor_, static_cast<std::size_t>(count))) {
            if (!balancer_.is_responsible_for(grain)) {
                post_to_route(grain, [target = node](Route& route) {
                    route.request_migration(PlacementReason::rebalance, target);
                });
            }
        }
    }
}

} // namespace janus::detail
