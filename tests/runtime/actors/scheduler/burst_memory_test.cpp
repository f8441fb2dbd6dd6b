#include <catch2.hpp>

#include "scheduler/turn_watch.hpp"

TEST_CASE("long turns stop starting while a quarter of the memory is taken", "[scheduler]")
{
    janus::detail::BurstMemory burst;
    auto const allows = [&](std::int64_t second, std::int64_t available) {
        return burst.allows_more(janus::seconds(second), [=] { return available; });
    };
    CHECK(allows(1, 1'000));
    CHECK(allows(2, 750));
    CHECK_FALSE(allows(3, 749));
    CHECK(allows(4, 800));
    // Endless turns keep their memory, and must not hold back the others forever.
    CHECK_FALSE(allows(33, 400));
    CHECK(allows(34, 400));
    CHECK_FALSE(allows(35, 299));
}
