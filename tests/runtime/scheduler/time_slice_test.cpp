// Which turns get more rounds.

#include <catch2.hpp>

#include "scheduler/time_slice.hpp"

using janus::detail::TimeSlice;

TEST_CASE("a turn whose rounds took no time gets more, once", "[fairness]")
{
    TimeSlice slice;
    slice.begin(7, 1'000);
    REQUIRE(slice.extend(7, 2'000));
    REQUIRE_FALSE(slice.extend(7, 3'000));
}

TEST_CASE("a turn of slow rounds gets no more", "[fairness]")
{
    TimeSlice slice;
    slice.begin(7, 1'000);
    REQUIRE_FALSE(slice.extend(7, 1'000 + TimeSlice::max_extensible_time));
}

TEST_CASE("the time slice of one turn is not the next one's", "[fairness]")
{
    TimeSlice slice;
    REQUIRE_FALSE(slice.extend(1, 0));
    slice.begin(7, 1'000);
    REQUIRE_FALSE(slice.extend(8, 2'000));
}
