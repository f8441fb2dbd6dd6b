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
    REQUIRE(queue.try_add(job, {}, [] {}));
    thread();

    int count = 0;
    while (queue.try_add(job, {}, [] {})) {
        ++count;
    }
    CHECK(count == accepted);

    job = std::make_shared<HashQueue::Job>(); // The waiting callers have left.
    CHECK(queue.try_add(job, {}, [] {}));
}

TEST_CASE("a full queue of hashes drops a job of the client that has the most")
{
    using janus::detail::ClientId;
    HashQueue::Job thread;
    HashQueue queue(1, [&](HashQueue::Job run) { thread = std::move(run); }, [] { return 0; });
    int flooded = 0;
    int dropped = 0;
    int honest = 0;
    auto const flood = std::make_shared<HashQueue::Job>([&] { ++flooded; });
    auto const sign_in = std::make_shared<HashQueue::Job>([&] { ++honest; });
    while (queue.try_add(flood, ClientId::of_ipv4(1), [&] { ++dropped; })) {
    }
    CHECK(queue.try_add(sign_in, ClientId::of_ipv4(2), [] { FAIL("the wrong job was dropped"); }));
    CHECK(!queue.try_add(flood, ClientId::of_ipv4(1), [&] { ++dropped; }));
    CHECK(queue.try_add(sign_in, ClientId::of_ipv4(2), [] { FAIL("the wrong job was dropped"); }));
    thread();
    CHECK(honest == 2);
    CHECK(dropped == 2);
    CHECK(flooded == 62);
}
