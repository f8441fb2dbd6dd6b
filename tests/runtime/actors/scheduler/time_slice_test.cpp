// Tests when the time slice of a turn is extended.

#include <catch2.hpp>

#include "scheduler/worker.hpp"

using janus::detail::TimeSlice;

TEST_CASE("the time slice of a turn with fast iterations is extended once", "[fairness]")
{
    TimeSlice slice;
    slice.begin(7, 1'000);
    REQUIRE(slice.extend(7, 2'000));
    REQUIRE_FALSE(slice.extend(7, 3'000));
}

TEST_CASE("the time slice of a turn with slow iterations is not extended", "[fairness]")
{
    TimeSlice slice;
    slice.begin(7, 1'000);
    REQUIRE_FALSE(slice.extend(7, 1'000 + TimeSlice::max_extensible_time));
}

TEST_CASE("a time slice does not carry over to the next turn", "[fairness]")
{
    TimeSlice slice;
    REQUIRE_FALSE(slice.extend(1, 0));
    slice.begin(7, 1'000);
    REQUIRE_FALSE(slice.extend(8, 2'000));
}
