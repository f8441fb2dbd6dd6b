// Tests what happens to queued and in-flight messages when a grain migrates.

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "sample_grains.hpp"

namespace world_test {

TEST_CASE("a mailbox that would outlast a drain is transferred in order", "[cluster]")
{
    Grains sim(1, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    for (std::size_t const from : sim.world.living()) {
        sim.flood(1, from, 100, 100);
    }
    sim.pass(janus::seconds(1));
    sim.world.drain(1);
    for (int i = 0; i < 50; ++i) {
        sim.flood(1, 0, 1, 100);
        sim.flood(1, 2, 1, 100);
        sim.pass(janus::milliseconds(50));
    }
    CHECK(sim.count(Member::left) == 1);
    CHECK(sim.ask(1, 0) == "400");
}

TEST_CASE("a draining node forwards the replies for a transferred mailbox", "[cluster]")
{
    Grains sim(2, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    sim.flood(1, 0, 100, 100);
    sim.world.after(janus::seconds(1), [&] { sim.world.drain(1); });
    CHECK(sim.ask(1, 0) == "100");
}

TEST_CASE("what grains send stays in order while they and their receiver are drained", "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= 10; ++seed) {
        CAPTURE(seed);
        Grains sim(seed, 3);
        Tally::counted = [](std::int64_t key, std::int64_t count) {
            if (key != 0) {
                static_cast<void>(
                    janus::grain<Tally>(0).try_send(PortMsg::Count{key << 32 | count, {}}));
            }
        };
        for (std::int64_t key = 0; key <= 4; ++key) {
            REQUIRE(sim.move(key, "node-2") == "");
        }
        for (std::int64_t round = 0; round < 400; ++round) {
            sim.flood(1 + round % 4, 0, 1, round % 100 < 50 ? 0 : 1);
            sim.pass(janus::milliseconds(1));
            if (round == 100) {
                sim.world.drain(1);
            }
        }
        sim.pass(janus::seconds(10));
        CHECK(sim.ask(0, 0) == "400");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a migrated grain waits for a slow link of its former node", "[cluster]")
{
    auto const heard = [](std::optional<janus::detail::PlantedBug> bug) {
        Grains sim(1, 3, "none", bug);
        Tally::counted = [](std::int64_t key, std::int64_t count) {
            if (key == 1) {
                static_cast<void>(janus::grain<Tally>(0).try_send(PortMsg::Count{count, {}}));
            }
        };
        REQUIRE(sim.move(0, "node-3") == "");
        REQUIRE(sim.move(1, "node-2") == "");
        sim.ask(1, 1);
        sim.pass(janus::seconds(1));
        sim.world.cut(1, 2);
        sim.world.after(janus::milliseconds(400), [&] { sim.world.heal(); });
        sim.ask(1, 2);
        REQUIRE(sim.move(1, "node-1") == "");
        sim.ask(1, 3);
        sim.pass(janus::seconds(1));
        return sim.ask(0, 0);
    };
    CHECK(heard({}) == "3");
    CHECK((heard(janus::detail::bugs::overtakes_itself) != "3") == janus::detail::has_planted_bugs);
}

TEST_CASE("a grain that sends to itself migrates twice in a row without a long pause", "[cluster]")
{
    Grains sim(1, 3);
    REQUIRE(sim.move(1, "node-1") == "");
    Tally::pause = 1;
    Tally::counted = [](std::int64_t key, std::int64_t count) {
        if (count <= 296) {
            static_cast<void>(janus::grain<Tally>(key).try_send(
                PortMsg::Count{std::int64_t{9} << 32 | count, {}}));
        }
    };
    sim.flood(1, 0, 4, 1);
    sim.pass(janus::milliseconds(20));
    std::int64_t const begun = sim.now();
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.move(1, "node-3") == "");
    CHECK(sim.now() - begun < 900);
    sim.pass(janus::seconds(30));
    CHECK(sim.ask(1, 0) == "300");
    CHECK(sim.finish() == "");
}

TEST_CASE("an abandoned request is not started on another node", "[cluster]")
{
    Grains sim(3, 2);
    REQUIRE(sim.move(1, "node-2") == "");
    sim.flood(1, 0, 1, 3'000);
    CHECK(sim.world.node(0)
              .grain<Tally>(1)
              .ask_blocking(PortMsg::Count{1, {}}, janus::seconds(1))
              .is_error());
    CHECK(sim.ask(1, 0) == "1");
    CHECK(sim.finish() == "");
}

TEST_CASE("a large message delays only the messages for the same receiver", "[cluster]")
{
    for (bool const breaks : {false, true}) {
        Grains sim(4, 2);
        auto const busy = sim.on_node(1), other = sim.on_node(1);
        auto const on_its_way = [&] { return sim.world.peers(0).all().at(2)->open().bytes >> 20; };
        PortMsg::Load large;
        large.cargo.text = janus::String(std::string(8 << 20, 'x'));
        static_cast<void>(busy.try_send(large));
        CHECK(sim.world.node(0).run([&] { return ask_port(other, 1); }) == "2");
        CHECK(on_its_way() > 4);
        if (breaks) {
            sim.world.network().reset();
        }
        CHECK(sim.world.node(0).run([&] { return ask_port(busy, 2); }) == "4");
        CHECK(on_its_way() <= 1);
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("grains stay away from a node that lacks what they require", "[cluster]")
{
    Grains sim(5, 2);
    std::size_t const bare = sim.world.start_another({"pencil"});
    REQUIRE(sim.world.run_until_stable());
    for (std::int64_t key = 0; key < 30; ++key) {
        REQUIRE(sim.ask(key, 1, bare) == "1");
    }
    CHECK(sim.move(1, "node-3") == "not_capable");
    sim.world.drain(1);
    sim.pass(janus::seconds(25));
    CHECK(sim.hosted(0) == 30);
    CHECK(sim.finish() == "");
}

} // namespace world_test
