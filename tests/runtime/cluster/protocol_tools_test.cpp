// Tests the tools with which protocols wait and call other nodes. All times are virtual.

#include <catch2.hpp>

#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "sample_grains.hpp"
#include "task/until.hpp"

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

template <int Kind> struct TestFrame {
    static constexpr FrameKind kind = static_cast<FrameKind>(Kind);
    std::uint64_t number = 0;
    int value = 0;

    std::uint64_t& call_number() { return number; }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("number", number);
        archive& boost::serialization::make_nvp("value", value);
    }
};
using Question = TestFrame<200>;
using RightReply = TestFrame<201>;
using WrongReply = TestFrame<202>;

// The first node calls the second, which does not know the request, like an older version. A test
// sends the replies itself.
struct Caller {
    Caller()
    {
        REQUIRE(sim.world.run_until_stable());
        callee = sim.world.peers(1).self();
        auto const on_reply = [](Peer& peer, auto frame) { peer.calls().frames().on_reply(frame); };
        sim.world.peers(0).frames().add<RightReply>(on_reply);
        sim.world.peers(0).frames().add<WrongReply>(on_reply);
    }
    std::uint64_t call(std::string const& name, janus::Duration timeout)
    {
        auto const done = [this, name](janus::Result<RightReply> const& result) {
            endings +=
                name + '=' +
                (result.is_ok() ? std::to_string(result->value) : result.error().name().to_std()) +
                ' ';
        };
        return sim.world.peers(0).call<RightReply>(callee, Question{}, timeout, done);
    }
    template <class F> void reply(std::size_t from, F frame)
    {
        sim.world.peers(from).send(sim.world.peers(0).self(), frame);
        sim.world.run_for(seconds(1));
    }

    std::string endings;
    Cluster sim{1, 3};
    NodeId callee = 0;
};

TEST_CASE("a call to a node ends once, and only with that node's reply of the right kind")
{
    Caller caller;
    std::vector<std::uint64_t> received;
    caller.sim.world.peers(1).frames().add<Question>(
        [&](Peer&, Question frame) { received.push_back(frame.number); });
    std::uint64_t const first = caller.call("first", seconds(20));
    std::uint64_t const second = caller.call("second", seconds(20));
    caller.reply(2, RightReply{first, 1});
    caller.reply(1, WrongReply{first, 2});
    caller.reply(1, RightReply{second, 3});
    caller.reply(1, RightReply{first, 4});
    caller.reply(1, RightReply{first, 5});
    caller.sim.world.run_for(seconds(30));
    CHECK(received == std::vector{first, second});
    CHECK(caller.endings == "second=3 first=4 ");
}

TEST_CASE("calls to a node time out at their own deadlines, and a late reply is ignored")
{
    Caller caller;
    caller.call("long", seconds(6));
    std::uint64_t const late = caller.call("short", seconds(3));
    caller.reply(1, RightReply{caller.call("shortest", seconds(2)), 1});
    caller.sim.world.run_for(seconds(3));
    caller.reply(1, RightReply{late, 2});
    CHECK(caller.endings == "shortest=1 short=Timeout ");
    caller.sim.world.run_for(seconds(2));
    CHECK(caller.endings == "shortest=1 short=Timeout long=Timeout ");
}

TEST_CASE("a call to a node ends with the loss of that node")
{
    Caller caller;
    caller.call("before", janus::hours(1));
    caller.sim.world.crash(1);
    REQUIRE(caller.sim.world.run_until_stable());
    caller.sim.world.run_for(seconds(1));
    CHECK(caller.endings == "before=NodeLost ");
    caller.call("after", janus::hours(1));
    caller.sim.world.run_for(seconds(1));
    CHECK(caller.endings == "before=NodeLost after=NodeLost ");
}

} // namespace protocol_tools_test
