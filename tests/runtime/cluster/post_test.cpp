// Tests durable messages in simulated clusters. tests/scenarios shows single cases in Janus, and
// tests/cluster/posts.sh kills real nodes.

#include <catch2.hpp>

#include <janus/detail/memory/memory_pool.hpp>

#include "post_workload.hpp"

namespace world_test {

TEST_CASE("posts take effect exactly once under all faults", "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= (JANUS_SANITIZED ? 1 : 3); ++seed) {
        CAPTURE(seed);
        CHECK(run_posts(seed) == "");
    }
}

#if !JANUS_SANITIZED
TEST_CASE("planted bugs of posts are found", "[cluster]")
{
    using janus::detail::PlantedBug;
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    for (auto const& [bug, complaint] :
         {std::pair{PlantedBug::ignores_call_key, "keys have committed"},
          std::pair{PlantedBug::ignores_post_mark, "credited twice"},
          std::pair{PlantedBug::ignores_post_floor, "credited twice"},
          std::pair{PlantedBug::prunes_needed_mark, "money is not conserved"},
          std::pair{PlantedBug::acknowledges_post_early, "money is not conserved"},
          std::pair{PlantedBug::keeps_refused_turn, "money is not conserved"}}) {
        CAPTURE(bug, complaint);
        std::uint64_t seed = 1;
        while (run_posts(seed, bug).find(complaint) == std::string::npos) {
            REQUIRE(++seed <= 200);
        }
        CAPTURE(seed);
        CHECK(run_posts(seed) == "");
    }
}
#endif

} // namespace world_test
