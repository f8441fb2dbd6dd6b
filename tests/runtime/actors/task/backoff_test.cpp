// Tests the backoff of the runtime's protocols.

#include <set>

#include <catch2.hpp>

#include "seams/backoff.hpp"

namespace backoff_test {

using janus::milliseconds;
using janus::detail::exponential_delay;
using janus::detail::RetryBackoff;

struct CountingRandom final : janus::Random {
    std::uint64_t next() noexcept override { return count++; }
    std::uint64_t count = 0;
};

TEST_CASE("a backoff doubles up to its limit, and begins again after a reset")
{
    RetryBackoff backoff(milliseconds(50), milliseconds(300));
    for (std::int64_t const expected : {50, 100, 200, 300, 300}) {
        CHECK(backoff.next_without_jitter().millis() == expected);
    }
    backoff.set_max(milliseconds(70));
    CHECK(backoff.next_without_jitter().millis() == 70);
    CHECK(backoff.has_begun());
    backoff.reset();
    CHECK(!backoff.has_begun());
    CHECK(backoff.next_without_jitter().millis() == 50);
}

TEST_CASE("jitter covers the upper half of a delay, and never lengthens it")
{
    CountingRandom random;
    RetryBackoff backoff(milliseconds(9), milliseconds(9));
    std::set<std::int64_t> delays;
    for (int attempt = 0; attempt < 100; ++attempt) {
        delays.insert(backoff.next(random).millis());
    }
    CHECK(delays == std::set<std::int64_t>{5, 6, 7, 8, 9});
}

TEST_CASE("an exponential delay survives any number of doublings")
{
    janus::Duration const longest = janus::nanoseconds(INT64_MAX);
    CHECK(exponential_delay(milliseconds(3), longest, 4).millis() == 48);
    CHECK(exponential_delay(milliseconds(3), longest, INT64_MAX).nanoseconds() == INT64_MAX);
    CHECK(exponential_delay({}, longest, INT64_MAX).nanoseconds() == 0);
}

} // namespace backoff_test
