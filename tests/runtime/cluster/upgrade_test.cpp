#include <catch2.hpp>

#include "upgrade.hpp"

TEST_CASE("two versions of a program keep their meaning through an upgrade and a rollback",
          "[world]")
{
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        CAPTURE(seed);
        CHECK(world_test::run_upgrade(seed) == "");
    }
}
