// Tests wrong wall clocks in simulation. tests/system/cluster/wrong_clock.py uses real processes.

#include <catch2.hpp>

#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "commit/grain_bugs.hpp"
#include "message/runtime.hpp"
#include "seams/node_clock.hpp"

namespace clock_test {

struct Cart {
    explicit Cart(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox)
    {
        for (;;) {
            items += co_await inbox.next();
        }
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("items", items);
    }

    std::int64_t items = 0;
};

} // namespace clock_test

template <> struct janus::actor_traits<clock_test::Cart> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "clock.Cart";
    static constexpr std::int64_t expiry_ms = janus::days(30).millis();
};

namespace clock_test {

namespace {

using janus::days;
using janus::Duration;
using janus::milliseconds;
using janus::seconds;
using janus::detail::PlantedBug;

janus::Task<bool> add_item()
{
    janus::ActorRef<std::int64_t> const cart(janus::detail::find_grain(
        janus::detail::current_runtime(), janus::detail::grain_type_of<Cart>,
        *janus::detail::encode_key(std::tuple{std::int64_t{1}})));
    auto asking = cart.ask(std::int64_t{1});
    auto const result = co_await asking;
    co_return result.is_ok();
}

// Returns the violation that the simulator finds if a cart is used before and after a jump.
std::string violation_after_jump(Duration error, std::optional<PlantedBug> bug = {})
{
    static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Cart>},
                                                   {&janus::detail::number_message}};
    world_test::World::Settings settings = world_test::Cluster::settings(2, "none", bug);
    settings.types = &types;
    world_test::Cluster sim(1, settings);
    REQUIRE(sim.world.node(0).run(&add_item));
    for (std::size_t const node : sim.world.living()) {
        sim.world.set_clock_error(node, error);
    }
    sim.world.run_for(seconds(3));
    REQUIRE(sim.world.node(0).run(&add_item));
    return sim.finish();
}

// A machine and a server whose wall clocks can be set separately.
struct Clocks final : janus::Clock {
    std::int64_t boot_nanoseconds() noexcept override
    {
        return truth.boot_nanoseconds() + monotonic_error.nanoseconds();
    }
    std::int64_t wall_nanoseconds() noexcept override
    {
        return truth.wall_nanoseconds() + machine_error.nanoseconds();
    }
    janus::detail::ClockReading reading()
    {
        return {monotonic_error, truth.wall_time() + server_error, monotonic_error};
    }
    // Returns the error of the node's time after a comparison.
    Duration error_with(Duration machine, Duration server)
    {
        machine_error = machine;
        server_error = server;
        node.compare(reading());
        return node.wall_time() - truth.wall_time();
    }

    janus::detail::ManualClock truth;
    Duration machine_error;
    Duration monotonic_error;
    Duration server_error;
    virtual_world::KeptLog log;
    janus::detail::NodeClock node{*this, log};
};

} // namespace

TEST_CASE("the simulator notices a node that believes a wrong clock", "[cluster][clock]")
{
    using Catch::Matchers::ContainsSubstring;
    PlantedBug const bug = janus::detail::bugs::trusts_machine_clock;
    CHECK(violation_after_jump(days(400)) == "");
    CHECK(violation_after_jump(days(-400)) == "");
    if (janus::detail::has_planted_bugs) {
        CHECK_THAT(violation_after_jump(days(400), bug), ContainsSubstring("has expired early"));
        CHECK_THAT(violation_after_jump(days(-400), bug),
                   ContainsSubstring("is stored with a wrong time"));
    }
}

TEST_CASE("a node starts unless its clock endangers the purge", "[cluster][clock]")
{
    Duration const period = janus::hours(1);
    Duration const limit = janus::minutes(15);
    for (Duration const error : {seconds(15), limit, limit + milliseconds(1), days(36'500)}) {
        for (Duration const signed_error : {error, Duration() - error}) {
            Clocks clocks;
            clocks.server_error = signed_error;
            clocks.node.begin_with(clocks.reading());
            CHECK(clocks.node.start_problem(period).empty() == (error <= limit));
            CHECK(!clocks.node.warning().empty());
        }
    }
}

TEST_CASE("a server whose clock has always been off still confirms pauses and jumps",
          "[cluster][clock]")
{
    for (Duration const offset : {seconds(15), seconds(-15), seconds(600), seconds(-600)}) {
        CAPTURE(offset.seconds());
        Clocks clocks;
        auto const lead = [&] { return clocks.node.confirmed_time() - clocks.truth.wall_time(); };
        clocks.server_error = offset;
        clocks.node.begin_with(clocks.reading());
        clocks.node.tick();
        Duration const pause = seconds(20);
        clocks.monotonic_error = pause;
        CHECK(clocks.error_with(pause, pause + offset) == pause);
        CHECK(lead() == pause);
        CHECK(clocks.error_with(days(400), pause + offset) == pause);
        // The machine freezes with its monotonic clock, and its wall clock is corrected afterwards.
        CHECK(clocks.error_with(pause, days(1) + offset) == pause);
        CHECK(clocks.error_with(days(1), days(1) + offset) == days(1));
        CHECK(lead() == days(1));
    }
}

TEST_CASE("a node follows only a jump that both clocks show", "[cluster][clock]")
{
    Clocks clocks;
    clocks.node.begin_with(clocks.reading());
    for (Duration const error : {days(400), days(-400), seconds(3), seconds(-3)}) {
        CHECK(clocks.error_with(error, {}) == Duration());
        CHECK(clocks.node.difference() == error);
        CHECK(!clocks.node.warning().empty());
        CHECK(clocks.error_with({}, error) == Duration());
        CHECK(clocks.error_with(error, error + days(1)) == Duration());
        CHECK(clocks.error_with(error, error) == error);
        CHECK(clocks.error_with({}, {}) == Duration());
        CHECK(clocks.node.warning().empty());
    }
}

TEST_CASE("a gap in the monotonic clock counts only once the server confirms it",
          "[cluster][clock]")
{
    Duration const gap = days(400);
    Duration const unnoticed = janus::detail::clock_tick_interval;
    for (bool const has_time_passed : {false, true}) {
        Clocks clocks;
        auto const lead = [&] { return clocks.node.confirmed_time() - clocks.truth.wall_time(); };
        clocks.node.begin_with(clocks.reading());
        clocks.node.tick();
        janus::detail::ClockReading const before_gap = clocks.reading();
        clocks.monotonic_error = clocks.machine_error = gap;
        CHECK(lead() == unnoticed);
        clocks.node.compare(before_gap);
        CHECK(clocks.error_with(gap, days(-1)) == gap); // the server confirms neither time
        CHECK(lead() == unnoticed);
        Duration const expected = has_time_passed ? gap : unnoticed;
        CHECK(clocks.error_with(gap, has_time_passed ? gap : Duration()) == expected);
        CHECK(lead() == expected);
        CHECK(clocks.node.warning().empty() == has_time_passed);
    }
}

} // namespace clock_test
