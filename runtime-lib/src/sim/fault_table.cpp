#include "sim/fault_table.hpp"

#include <algorithm>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include "node/cluster_member.hpp"
#include "placement/route.hpp"
#include "sim/world.hpp"

namespace janus::detail {

namespace {

// A cut or a freeze of this length is too short for any node to be declared dead.
constexpr Duration max_brief_fault = milliseconds(500);

Duration time_below(SeededRandom& random, Duration limit)
{
    auto const count = random.below(static_cast<std::uint64_t>(limit.millis()));
    return milliseconds(static_cast<std::int64_t>(count));
}

std::size_t any_node(World& world, SeededRandom& random)
{
    std::vector<std::size_t> const living = world.living();
    return living[random.below(living.size())];
}

std::string cut_briefly(World& world, SeededRandom& random)
{
    if (random.below(4) == 0) {
        world.network().reset();
        return "the connections between the nodes are reset";
    }
    std::size_t const from = any_node(world, random);
    std::size_t const to = any_node(world, random);
    if (from == to) {
        return {};
    }
    Duration const time = time_below(random, max_brief_fault);
    world.cut(from, to);
    world.after(time, [&world, from] { world.network().heal(from); });
    return fmt::format("the link from {} to {} is cut for {} ms", World::name_of(from),
                       World::name_of(to), time.millis());
}

std::string freeze_briefly(World& world, SeededRandom& random)
{
    std::size_t const node = any_node(world, random);
    Duration const time = time_below(random, max_brief_fault);
    world.freeze(node, time);
    return fmt::format("{} is suspended for {} ms", World::name_of(node), time.millis());
}

std::string migrate_grains(World& world, SeededRandom& random)
{
    std::size_t const from = any_node(world, random);
    std::uint32_t cursor = 0;
    for (Address const grain : world.member(from).placement().hosted(cursor, 100)) {
        post_to_route(grain, [target = world.peers(any_node(world, random)).self()](Route& route) {
            if (route.grain().type().can_migrate) {
                route.begin({target, "requested"});
            }
        });
    }
    return fmt::format("the grains of {} migrate to random nodes", World::name_of(from));
}

// Replaces one node at a time, as in a rolling upgrade.
std::string drain_node(World& world, SeededRandom& random)
{
    std::size_t const node = any_node(world, random);
    if (node == 0 || !world.is_stable()) {
        return {};
    }
    world.drain(node);
    std::size_t const replacement = world.start_another();
    return fmt::format("{} drains, and {} starts", World::name_of(node),
                       World::name_of(replacement));
}

std::string crash_node(World& world, SeededRandom& random)
{
    std::size_t const node = any_node(world, random);
    if (node == 0 || !world.is_stable()) {
        return {};
    }
    bool const with_machine = random.below(2) == 0;
    world.crash(node, with_machine);
    std::size_t const replacement = world.start_another();
    return fmt::format("the {} of {} crashes, and {} starts", with_machine ? "machine" : "process",
                       World::name_of(node), World::name_of(replacement));
}

std::string fail_over(World& world, SeededRandom& random)
{
    if (!world.is_stable()) {
        return {};
    }
    Duration const lag = time_below(random, milliseconds(2'000 >> random.below(6)));
    world.after(lag, world.store().copy_to_standby());
    return fmt::format("the store's standby falls behind, and takes over {} ms later",
                       lag.millis());
}

// Cuts a random set of nodes off from the others (in one or both directions) or from the store, or
// freezes them.
std::string partition_nodes(World& world, SeededRandom& random)
{
    enum How { one_way, both_ways, both_ways_and_store, store_only, frozen, ways };
    constexpr std::string_view described[ways] = {
        "cannot send to the other nodes", "cannot reach the other nodes",
        "cannot reach the other nodes or the store", "cannot reach the store", "cannot run"};
    std::uint64_t const side = random.next();
    auto const how = static_cast<How>(random.below(ways));
    Duration const time = time_below(random, seconds(30));
    std::vector<std::string> names;
    for (std::size_t const from : world.living()) {
        if ((side >> from % 64 & 1) == 0) {
            continue;
        }
        names.push_back(World::name_of(from));
        for (std::size_t const to : world.living()) {
            if (how <= both_ways_and_store && (side >> to % 64 & 1) == 0) {
                world.cut(from, to);
                world.cut(to, how == one_way ? to : from);
            }
        }
        if (how == both_ways_and_store || how == store_only) {
            world.store().cut(from);
        } else if (how == frozen) {
            world.freeze(from, time);
        }
    }
    if (names.empty()) {
        return {};
    }
    world.after(time, [&world] { world.heal(); });
    return fmt::format("{} {} for {} ms", fmt::join(names, " and "), described[how], time.millis());
}

constexpr FaultKind all_fault_kinds[] = {
    {"yield", FaultKind::mild, "actors handle only one message in a turn"},
    {"wake", FaultKind::mild, "actors are woken although no message has arrived"},
    {"late", FaultKind::mild, "timers fire up to 10 ms late"},
    {"deactivate", FaultKind::mild, "grains are deactivated as soon as they are idle"},
    {"store", FaultKind::mild, "the store is slow, and may not report whether a write succeeded"},
    {"refuse", FaultKind::harsh, "the store rejects writes"},
    {"net", FaultKind::mild, "links are cut briefly, and sockets stall", cut_briefly, 15},
    {"crash", FaultKind::harsh, "nodes crash and are replaced", crash_node, 15},
    {"freeze", FaultKind::mild, "nodes are suspended briefly", freeze_briefly, 15},
    {"migrate", FaultKind::mild, "grains migrate to other nodes", migrate_grains, 15},
    {"drain", FaultKind::harsh, "nodes drain and are replaced", drain_node, 15},
    {"partition", FaultKind::harsh, "nodes are cut off for up to 30 s", partition_nodes, 3},
    {"failover", FaultKind::harsh, "the store fails over and loses writes", fail_over, 2},
    {"hangup", FaultKind::harsh, "the program's sockets are reset"},
};

} // namespace

std::span<FaultKind const> fault_table() noexcept
{
    return all_fault_kinds;
}

FaultKind const* find_fault_kind(std::string_view name) noexcept
{
    auto const found = std::ranges::find(all_fault_kinds, name, &FaultKind::name);
    return found == std::end(all_fault_kinds) ? nullptr : found;
}

} // namespace janus::detail
