// Counts what a member of a simulated cluster does in a minute without work.

#include <catch2.hpp>

#include <deque>
#include <set>

#include "parts/purge/purge_scan.hpp"
#include "sample_grains.hpp"
#include "store/grain_thresholds.hpp"
#include "workflows/effects.hpp"

namespace idle_node_test {

using namespace janus::detail;

TEST_CASE("the timers of an idle member share one wake-up a second", "[cluster]")
{
    world_test::Grains sim(1, 4);
    sim.world.run_for(janus::seconds(220)); // the purge has begun, and has found nothing
    Runtime& runtime = sim.world.node(1).runtime();
    std::set<std::int64_t> wake_ups;
    std::set<std::int64_t> purges;
    std::int64_t const end = runtime.elapsed_milliseconds() + 64'000;
    while (runtime.elapsed_milliseconds() < end) {
        runtime.for_each_timer([&](WheelEntry const& timer) {
            if (timer.due > end) {
                return;
            }
            wake_ups.insert(timer.due);
            Body const* const body = static_cast<Timer const&>(timer).cell->body;
            if (body->name() == purge_scan_name) {
                purges.insert(timer.due);
            }
        });
        sim.world.run_for(janus::milliseconds(250));
    }
    CHECK(wake_ups.size() == 64);
    CHECK(purges.size() == 4);
    CHECK(sim.finish() == "");
}

TEST_CASE("effects that wait now and then leave no cells behind", "[cluster]")
{
    world_test::Grains sim(1, 1);
    world_test::Tally::counted = [](std::int64_t, std::int64_t) {
        std::deque<EffectGate::Permit> permits;
        while (permits.size() <= GrainThresholds::max_running_effects()) {
            permits.emplace_back(own_activation());
        }
    };
    auto const count_cells_after_wait = [&] {
        sim.ask(1, ++sim.serial);
        sim.world.run_for(janus::seconds(6)); // the watch has found the queue empty
        std::size_t count = 0;
        sim.world.node(0).runtime().for_each_cell([&](Cell&) { ++count; });
        return count;
    };
    count_cells_after_wait();
    std::size_t const before = count_cells_after_wait();
    CHECK(count_cells_after_wait() == before);
    CHECK(sim.finish() == "");
}

} // namespace idle_node_test
