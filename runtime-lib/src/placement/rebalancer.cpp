#include "placement/rebalancer.hpp"

#include "placement/route.hpp"

namespace janus::detail {

namespace {

// The loads that the members report reflect one iteration before the next begins.
constexpr Duration rebalance_interval = seconds(10);
// A node receives grains while it has less than this share of the mean load.
constexpr std::int64_t underloaded_percent = 80;
// Each iteration migrates this share of the node's grains, so that callers barely notice.
constexpr std::int64_t migrated_percent = 2;
// A smaller difference between two nodes is not worth a migration.
constexpr std::int64_t min_load_difference = 10;

} // namespace

void Rebalancer::start()
{
    placement_.peers.net().after(rebalance_interval.millis(), [this] {
        rebalance();
        start();
    });
}

void Rebalancer::rebalance()
{
    auto const membership = placement_.membership();
    if (!placement_.lease.is_held() || placement_.is_draining || placement_.host.is_stopping() ||
        placement_.host.outage().is_away(StoreAccess::read) ||
        membership->settings.is_rebalancing_paused) {
        return;
    }
    auto loads = placement_.chooser.loads();
    std::int64_t const own = loads[placement_.lease.holder()];
    std::erase_if(loads, [&](auto const& load) {
        return !membership->is_active(load.first) || membership->find(load.first)->is_draining;
    });
    std::int64_t total = 0;
    for (auto const& [node, load] : loads) {
        total += load;
    }
    std::int64_t const nodes = std::ssize(loads);
    for (auto const& [node, load] : loads) {
        bool const is_underloaded = load * nodes * 100 < total * underloaded_percent;
        if (!is_underloaded || own * nodes <= total || own - load < min_load_difference) {
            continue;
        }
        auto const count = static_cast<std::size_t>(own * migrated_percent / 100 + 1);
        for (Address const grain : placement_.hosted.next(cursor_, count)) {
            post_to_route(grain, [target = node](Route& route) {
                route.request_migration(PlacementReason::rebalance, target);
            });
        }
    }
}

} // namespace janus::detail
