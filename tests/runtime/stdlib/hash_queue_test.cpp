#include "passwords/hash_queue.hpp"

#include <catch2.hpp>

using janus::detail::HashQueue;

TEST_CASE("the queue of hashes accepts only what it can finish in time")
{
    auto const [job_ms, accepted] =
        GENERATE(table<std::int64_t, int>({{10, 64}, {200, 11}, {9'000, 1}}));
    std::int64_t now = 0;
    HashQueue::Job thread;
    HashQueue queue(1, [&](HashQueue::Job run) { thread = std::move(run); }, [&] { return now; });
    auto job = std::make_shared<HashQueue::Job>([&now, cost = job_ms] { now += cost * 1'000'000; });
    REQUIRE(queue.try_add(job));
    thread();

    int count = 0;
    while (queue.try_add(job)) {
        ++count;
    }
    CHECK(count == accepted);

    job = std::make_shared<HashQueue::Job>(); // The waiting callers have left.
    CHECK(queue.try_add(job));
}
