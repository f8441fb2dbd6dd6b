// Tests the tools with which protocols wait. All times are virtual.

#include <catch2.hpp>

#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "sample_grains.hpp"
#include "task/completion.hpp"

namespace protocol_tools_test {

using namespace janus::detail;
using janus::milliseconds;
using janus::seconds;
using world_test::Cluster;

PolledTask<bool> wait_for_flag(bool const& flag, Countdown const& deadline)
{
    bool const is_set = co_await until([&] { return flag; }, deadline);
    co_return is_set;
}

janus::Task<bool> wait_in_actor(Completion<int> completion, std::int64_t time_ms)
{
    auto waiting = completion.wait(deadline_in(time_ms));
    bool const is_done = co_await waiting;
    co_return is_done;
}

TEST_CASE("until ends with its condition, or with one notification at its deadline")
{
    Cluster sim(1);
    int notifications = 0;
    Countdown const deadline(sim.world.node(0).runtime(), seconds(1), [&] { ++notifications; });
    bool early = false;
    bool const never = false;
    PolledTask<bool> succeeding = wait_for_flag(early, deadline);
    PolledTask<bool> failing = wait_for_flag(never, deadline);
    sim.world.run_for(milliseconds(900));
    CHECK(!succeeding.poll());
    early = true;
    REQUIRE(succeeding.poll());
    CHECK(succeeding.take());
    CHECK(!failing.poll());
    CHECK(notifications == 0);

    sim.world.run_for(milliseconds(200));
    CHECK(notifications == 1);
    REQUIRE(failing.poll());
    CHECK(!failing.take());
}

TEST_CASE("a countdown is cancelled by its destruction, and may outlive its node")
{
    std::string ended;
    std::optional<Countdown> fired;
    std::optional<Countdown> running;
    {
        Cluster sim(1);
        Runtime& runtime = sim.world.node(0).runtime();
        fired.emplace(runtime, seconds(1), [&] { ended += "replaced"; });
        fired.emplace(runtime, seconds(1), [&] { ended += "fired"; });
        running.emplace(runtime, janus::hours(1), [&] { ended += "running"; });
        sim.world.run_for(seconds(2));
    }
    CHECK(ended == "fired");
}

TEST_CASE("a completion keeps its first result, and notifies once")
{
    int notifications = 0;
    Completion<std::unique_ptr<int>> const completion([&] { ++notifications; });
    auto const done = completion.callback();
    CHECK(!completion.is_done());
    done(std::make_unique<int>(1));
    done(std::make_unique<int>(2));
    CHECK(*completion.result() == 1);
    CHECK(notifications == 1);
}

TEST_CASE("a completion wakes a waiting actor, also after an earlier wait has timed out")
{
    Cluster sim(1);
    janus::ActorSystem& node = sim.world.node(0);
    Completion<int> const completion;
    std::int64_t const start = node.runtime().elapsed_milliseconds();
    sim.world.after(seconds(2), [done = completion.callback()] { done(7); });
    CHECK(!node.run([&] { return wait_in_actor(completion, 1'000); }));
    REQUIRE(node.run([&] { return wait_in_actor(completion, 60'000); }));
    CHECK(completion.result() == 7);
    CHECK(node.runtime().elapsed_milliseconds() - start < 3'000);
}

TEST_CASE("a callback may run after its completion and the waiter's node are gone")
{
    int notifications = 0;
    std::function<void(int)> done;
    {
        Cluster sim(1);
        Completion<int> const completion([&] { ++notifications; });
        done = completion.callback();
        CHECK(!sim.world.node(0).run([&] { return wait_in_actor(completion, 10); }));
    }
    done(7);
    CHECK(notifications == 1);
}

} // namespace protocol_tools_test
