// Counts what a member of a simulated cluster does in a minute without work.

#include <catch2.hpp>

#include <set>

#include "parts/purge/purge_scan.hpp"
#include "sample_grains.hpp"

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

} // namespace idle_node_test
