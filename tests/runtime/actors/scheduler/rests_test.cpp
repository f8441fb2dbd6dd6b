// Tests that a node with little work wakes no thread besides the worker that does that work.

#include <catch2.hpp>

#include <atomic>
#include <future>
#include <random>

#include <janus/system.hpp>

#include "message/runtime.hpp"
#include "scheduler/turn_watch.hpp"
#include "sim/sim_executor.hpp"

namespace rests_test {

using namespace janus::detail;
using janus::Duration;
using janus::microseconds;

TEST_CASE("a node is quiet while its bursts are short and its rests are longer", "[scheduler]")
{
    auto const is_quiet_after = [](std::int64_t burst_us, std::int64_t rest_us) {
        Rests rests;
        rests.end_rest(Duration());
        rests.begin_rest(microseconds(burst_us));
        bool const is_quiet = rests.end_rest(microseconds(burst_us + rest_us));
        CHECK(rests.begin_rest(microseconds(burst_us + rest_us)) == is_quiet);
        CHECK(rests.is_hurried(microseconds(burst_us + rest_us + 1)) == !is_quiet);
        return is_quiet;
    };
    CHECK(is_quiet_after(100, 300));
    CHECK_FALSE(is_quiet_after(100, 299));
    CHECK_FALSE(is_quiet_after(800, 700));
    CHECK_FALSE(is_quiet_after(1'000, 1'000'000));
}

TEST_CASE("a long rest makes up for a few short ones, and a long burst is remembered",
          "[scheduler]")
{
    Rests rests;
    Duration now;
    auto const is_quiet_after = [&](std::int64_t burst_us, std::int64_t rest_us) {
        rests.begin_rest(now = now + microseconds(burst_us));
        return rests.end_rest(now = now + microseconds(rest_us));
    };
    CHECK(is_quiet_after(100, 1'000'000));
    int quiet_bursts = 0;
    while (is_quiet_after(100, 50)) {
        ++quiet_bursts;
    }
    CHECK(quiet_bursts == 12);
    CHECK_FALSE(rests.has_had_long_burst(now));
    CHECK_FALSE(is_quiet_after(3'000, 100'000));
    CHECK(is_quiet_after(100, 40'000));
    CHECK(rests.has_had_long_burst(now));
    CHECK(is_quiet_after(100, 10'000));
    CHECK_FALSE(rests.has_had_long_burst(now));
}

TEST_CASE("the watch sleeps after one look at an idle node", "[scheduler]")
{
    ManualClock clock;
    SimExecutor executor(clock);
    janus::ActorSystem system(janus::Options(), {.clock = &clock, .executor = &executor});
    clock.advance_to(clock.boot_nanoseconds() + Rests::min_rest.nanoseconds());
    TurnWatch watch(system.runtime(), {});
    CHECK(watch.look() == 0);

    system.runtime().begin_activity(); // as a spare worker does before its first turn
    CHECK(watch.look() != 0);
    system.runtime().end_activity();
}

TEST_CASE("the thread of the watch misses no wake-up that was not cancelled", "[scheduler]")
{
    std::atomic<std::promise<void>*> awaited{nullptr};
    WatchThread thread(
        [&] {
            if (std::promise<void>* const look = awaited.exchange(nullptr)) {
                look->set_value();
            }
            return 0;
        },
        microseconds(1));
    std::minstd_rand random;
    std::vector<std::promise<void>> looks(500);
    for (std::promise<void>& look : looks) {
        std::future<void> const done = look.get_future();
        if (random() % 2 == 0) {
            thread.wake_lazily(Duration(), microseconds(100));
        }
        thread.wake();
        auto cancelling = std::async(
            std::launch::async, [&] { thread.cancel_wake([&] { return awaited == nullptr; }); });
        awaited = &look;
        if (random() % 2 == 0) {
            thread.wake_lazily(Duration(), microseconds(100));
        } else {
            thread.wake();
        }
        done.wait();
    }
    thread.stop();
}

} // namespace rests_test
