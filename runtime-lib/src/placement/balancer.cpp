#include "placement/balancer.hpp"

#include "actor/cold_state.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

// Returns whether the program would not notice a migration, which rebalancing requires.
bool can_migrate_transparently(GrainActivation const& grain)
{
    ColdState const& cold_state = *grain.cell().cold_state;
    return grain.type().can_migrate && !(grain.is_active() && grain.type().has_transient) &&
           cold_state.watching.empty() && cold_state.links.empty() && !cold_state.loose_tasks;
}

} // namespace

void Balancer::each_second()
{
    placement_.peers.net().after(1'000, [this] { each_second(); });
    if (!placement_.lease.is_held() || placement_.is_draining || placement_.host.is_stopping()) {
        return;
    }
    auto const membership = placement_.membership();
    if (++seconds_ % 10 == 0 && !membership->settings.is_rebalancing_paused) {
        rebalance(*membership);
    }
}

void Balancer::drain(std::function<void(bool is_empty)> report)
{
    constexpr long max_migrations = 256; // as many as share one transaction
    bool const has_migrations =
        placement_.migrations.use_count() > 1; // read first: a migration may add a grain
    auto counts = placement_.counts();
    bool const has_more = std::ranges::any_of(placement_.host.types(), [&](GrainType const* type) {
        return counts[type->name] != 0 && placement_.has_another(*type);
    });
    report(!has_more && !has_migrations && placement_.migrations.use_count() == 1 &&
           placement_.peers.pending_replies() == 0);
    auto const free_slots =
        static_cast<std::size_t>(std::max(max_migrations - placement_.migrations.use_count(), 0L));
    for (Address const grain : placement_.hosted(cursor_, has_more ? free_slots : 0)) {
        post_to_route(
            grain, [&placement = placement_, token = placement_.migrations](Route& route) {
                route.begin({placement.choose_another(route.grain().type()), "drain", token});
            });
    }
    placement_.peers.net().after(5, [this, report] { drain(report); });
}

// Migrates about 2 % of this node's grains to each node with less than 80 % of the mean load.
void Balancer::rebalance(MembershipView const& membership)
{
    auto loads = placement_.loads();
    std::int64_t const own = loads[placement_.lease.holder()];
    std::erase_if(loads, [&](auto const& load) {
        return !membership.is_active(load.first) || membership.find(load.first)->is_draining;
    });
    std::int64_t sum = 0;
    for (auto const& [node, load] : loads) {
        sum += load;
    }
    for (auto const& [node, load] : loads) {
        auto const nodes = std::ssize(loads);
        if (load * nodes * 5 >= sum * 4 || own * nodes <= sum || own - load < 10) {
            continue;
        }
        for (Address const grain :
             placement_.hosted(cursor_, static_cast<std::size_t>(own / 50 + 1))) {
            post_to_route(grain, [target = node](Route& route) {
                if (can_migrate_transparently(route.grain())) {
                    route.begin({target, "rebalance"});
                }
            });
        }
    }
}

void Balancer::handle_command(ClusterSettings const& settings)
{
    auto const& [number, type, key, target] = settings.move;
    if (std::exchange(last_request_, number) != number && placement_.lease.is_held() &&
        target == placement_.lease.holder()) {
        Address const grain = placement_.host.find(type.view(), std::string(key.view()), {});
        post_to_route(grain, [to = target](Route& route) {
            if (route.grain().type().can_migrate) {
                route.on_control({.kind = GrainControl::migrate, .node = to});
            }
        });
    }
}

} // namespace janus::detail
