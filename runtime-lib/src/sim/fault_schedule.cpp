#include "sim/fault_schedule.hpp"

#include "node/cluster_member.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

class FaultSchedule {
public:
    FaultSchedule(World& world, std::uint64_t seed) : world_(world), random_(seed) {}

    // The cut is too short for any node to be declared dead.
    void cut_briefly()
    {
        if (below(4) == 0) {
            world_.network().reset();
        }
        std::size_t const from = any_node();
        world_.cut(from, any_node());
        world_.after(up_to(500), [&world = world_, from] { world.network().heal(from); });
    }

    void freeze_briefly()
    {
        std::size_t const node = any_node();
        world_.freeze(node, up_to(500));
    }

    void move_grains()
    {
        std::size_t const from = any_node();
        std::uint32_t cursor = 0;
        for (Address const grain : world_.member(from).placement().hosted(cursor, 100)) {
            post_to_route(grain, [target = world_.peers(any_node()).self()](Route& route) {
                if (route.grain().type().can_migrate) {
                    route.begin({target, "requested"});
                }
            });
        }
    }

    // Replaces one node at a time, as in a rolling upgrade.
    void replace()
    {
        if (std::size_t const node = any_node(); node != 0 && world_.is_stable()) {
            world_.drain(node);
            world_.start_another();
        }
    }

    void crash()
    {
        if (std::size_t const node = any_node(); node != 0 && world_.is_stable()) {
            world_.crash(node, below(2) == 0);
            world_.start_another();
        }
    }

    void fail_over()
    {
        if (world_.is_stable()) {
            world_.after(up_to(2'000U >> below(6)), world_.store().copy_to_standby());
        }
    }

    // Cuts a random set of nodes off from the others (in one or both directions) or from the store,
    // or freezes them.
    void partition()
    {
        enum How { one_way, both_ways, both_ways_and_store, store_only, frozen, ways };
        std::uint64_t const side = random_.next();
        auto const how = static_cast<How>(below(ways));
        Duration const time = up_to(30'000);
        for (std::size_t const from : world_.living()) {
            if ((side >> from % 64 & 1) == 0) {
                continue;
            }
            for (std::size_t const to : world_.living()) {
                if (how <= both_ways_and_store && (side >> to % 64 & 1) == 0) {
                    world_.cut(from, to);
                    world_.cut(to, how == one_way ? to : from);
                }
            }
            if (how == both_ways_and_store || how == store_only) {
                world_.store().cut(from);
            } else if (how == frozen) {
                world_.freeze(from, time);
            }
        }
        world_.after(time, [&world = world_] { world.heal(); });
    }

private:
    std::size_t below(std::size_t limit) { return random_.next() % limit; }
    Duration up_to(std::size_t max_count)
    {
        return milliseconds(static_cast<std::int64_t>(below(max_count)));
    }
    std::size_t any_node() { return world_.living()[below(world_.living().size())]; }

    World& world_;
    SeededRandom random_;
};

} // namespace

void schedule_faults(World& world, FaultKinds const& kinds, std::uint64_t seed)
{
    SeededRandom random(seed);
    auto const plan = [&](bool is_armed, std::uint64_t max_count, void (FaultSchedule::*inject)()) {
        for (std::uint64_t i = is_armed ? 1 + random.next() % max_count : 0; i > 0; --i) {
            std::uint64_t const max_delay =
                30'000U >> (i == 1 ? 1 : random.next() % 12); // most runs are short
            Duration const time =
                milliseconds(static_cast<std::int64_t>(random.next() % max_delay));
            world.after(time, [fault_schedule = FaultSchedule(world, mixed(random.next())),
                               inject]() mutable { (fault_schedule.*inject)(); });
        }
    };
    plan(kinds.net, 15, &FaultSchedule::cut_briefly);
    plan(kinds.freeze, 15, &FaultSchedule::freeze_briefly);
    plan(kinds.migrate, 15, &FaultSchedule::move_grains);
    plan(kinds.drain, 15, &FaultSchedule::replace);
    plan(kinds.crash, 15, &FaultSchedule::crash);
    plan(kinds.partition, 3, &FaultSchedule::partition);
    plan(kinds.failover, 2, &FaultSchedule::fail_over);
}

} // namespace janus::detail
