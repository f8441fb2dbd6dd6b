// Tests situations in which other cluster systems have had bugs. tests/system/cluster/upgrade.py
// covers the sequence of upgrade, write and rollback.

#include <catch2.hpp>

#include "sample_grains.hpp"

namespace world_test {

// akkadotnet/akka.net#8583, dapr/dapr#9968
TEST_CASE("nodes that start simultaneously form one cluster, whichever reply is lost", "[cluster]")
{
    World::Settings settings = Cluster::settings(3, "none");
    while (++settings.failing_exchange < 30) {
        Grains sim(8, settings);
        CHECK((sim.count(Member::active) == 3 && sim.now() < 5'000));
    }
}

// dapr/dapr#10370
TEST_CASE("a handover ends, whichever side dies at whichever moment", "[cluster]")
{
    for (std::size_t step = 0; step < 24; ++step) {
        Grains sim(1, 3);
        REQUIRE(sim.move(1, "node-2") == "");
        REQUIRE(sim.ask(1, 1) == "1");
        sim.flood(1, 0, 30, 2);
        sim.world.after(janus::milliseconds(static_cast<std::int64_t>(step)),
                        [&] { sim.world.crash(1 + step % 2); });
        sim.move(1, "node-3");
        sim.flood(1, 0, 1, 0);
        sim.pass(janus::seconds(5));
        CHECK(std::stoll(sim.ask(1, 0)) >= 1);
        CHECK(sim.finish() == "");
    }
}

// dapr/dapr#10327
TEST_CASE("a connection whose close is reported twice is reopened only once", "[cluster]")
{
    Grains sim(2, 3);
    sim.world.network().doubles_ends = true;
    REQUIRE(sim.move(1, "node-2") == "");
    for (std::int64_t number = 1; number <= 10; ++number) {
        sim.world.network().reset();
        REQUIRE(sim.ask(1, number) == std::to_string(number));
        sim.pass(janus::seconds(1));
    }
    CHECK(sim.count(Member::dead) == 0);
    CHECK(sim.finish() == "");
}

// erlang/otp#11360
TEST_CASE("no cluster query returns a dead node", "[cluster]")
{
    Grains sim(3, 3);
    auto const actor = sim.on_node(1);
    REQUIRE(sim.move(1, "node-2") == "");
    sim.world.crash(1);
    REQUIRE(sim.world.run_until_stable());
    janus::ActorSystem& node = sim.world.node(0);
    CHECK(!node.run(&janus::cluster::nodes).contains("node-2"));
    CHECK(node.run([&] { return janus::cluster::node_of(actor); }).is_none());
    CHECK(node.run([] { return janus::cluster::node_of(janus::grain<Tally>(1)); }).unwrap() !=
          "node-2");
}

// dotnet/orleans#10262
TEST_CASE("dead members may be deleted from the table before they learn of their death",
          "[cluster]")
{
    Grains sim(4, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.ask(1, 1) == "1");
    sim.world.freeze(1, janus::seconds(12));
    sim.pass(janus::seconds(10));
    sim.world.store().delete_the_dead();
    CHECK(sim.ask(1, 2) == "2");
    CHECK(sim.world.run_until_stable());
    CHECK(sim.ask(1, 3, 1) == "3");
    CHECK(sim.finish() == "");
}

// cockroachdb/cockroach#46660
TEST_CASE("after a power cut all callers may arrive at once", "[cluster]")
{
    constexpr std::int64_t callers = JANUS_SANITIZED ? 200 : 10'000;
    Grains sim(5, 2);
    REQUIRE(sim.ask(0, 1) == "1");
    auto& rows = sim.world.store().rows();
    auto const [first, row] = *rows.begin();
    for (std::int64_t key = 1; key < 10 * callers; ++key) {
        rows[{first.type, *janus::encode(std::tuple{key})}] = row;
    }
    sim.world.crash(0, true);
    sim.world.crash(1, true);
    sim.clock.advance_to(200'000'000'000);
    std::size_t const node = sim.world.start_another();
    sim.world.start_another();
    REQUIRE(sim.world.run_until_stable());
    for (std::int64_t key = 0; key < callers; ++key) {
        sim.flood(key, node, 1, 0);
    }
    for (std::int64_t key = 0; key < callers; key += callers / 10) {
        REQUIRE(sim.ask(key, 0, node) == "2");
    }
    CHECK(sim.now() < 225'000);
    CHECK(sim.count(Member::dead) == 2);
    // The unused rows go, because the end of the simulation looks up every row from every node.
    std::erase_if(rows, [old = row.owner](auto const& one) { return one.second.owner == old; });
}

// erlang/otp#11308
TEST_CASE("failed connection attempts leak nothing", "[cluster]")
{
    World::Settings settings = Cluster::settings(3, "none");
    settings.limits.milliseconds = 100'000'000;
    Grains sim(6, settings);
    sim.world.cut(0, 1);
    sim.world.network().reset();
    sim.pass(janus::seconds(20));
    std::size_t const lines = sim.log.lines().size();
    sim.pass(janus::seconds(JANUS_SANITIZED ? 60 : 11'000)); // about ten attempts per second
    CHECK(sim.log.lines().size() == lines);
    CHECK(sim.world.peers(0).all().size() == 2);
    CHECK(sim.world.executor().timeline().size() < 50);
    CHECK(sim.finish() == "");
}

// dapr/dapr#10145
TEST_CASE("a grain that is blocked in a handler does not keep others from migrating", "[cluster]")
{
    Grains sim(7, 2);
    for (std::int64_t key = 0; key < 10; ++key) {
        REQUIRE(sim.move(key, "node-2") == "");
    }
    sim.flood(0, 0, 1, 15'000);
    sim.pass(janus::seconds(1));
    Tally::pause = 0;
    sim.world.drain(1);
    sim.pass(janus::seconds(2));
    CHECK(sim.hosted(1) == 1);
    CHECK(sim.ask(0, 0) == "1");
}

// dotnet/orleans#7505
TEST_CASE("wall clocks that are ten minutes apart evict no node", "[cluster]")
{
    Grains sim(8, 7);
    auto const [first, last] =
        std::ranges::minmax(sim.world.store().membership().members, {}, &Member::joined_at);
    REQUIRE(last.joined_at - first.joined_at > 600'000);
    sim.pass(janus::seconds(20));
    CHECK(sim.count(Member::dead) == 0);
}

} // namespace world_test
