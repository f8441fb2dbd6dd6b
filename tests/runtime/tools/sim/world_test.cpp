// Tests messages between the nodes of a simulated world, and the effects of a node's crash.

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "sample_cluster.hpp"

namespace world_test {

TEST_CASE("an ask crosses to another node, and its reply comes back", "[world]")
{
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Cluster sim(seed, 2, "mild");
        auto const far = sim.on_node(1);
        REQUIRE(sim.world.node(0).run([&] { return ask_port(far, 21); }) == "42");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a caller that waits for a crashed node learns that the node is lost", "[world]")
{
    for (std::uint64_t seed = 1; seed <= 20; ++seed) {
        Cluster sim(seed);
        auto const far = sim.on_node(1);
        sim.world.after(janus::seconds(2), [&] { sim.world.crash(1); });
        REQUIRE(sim.world.node(0).run([&] { return ask_port(far, 0); }) == "NodeLost");
        // From now on, requests fail at once.
        REQUIRE(sim.world.node(0).run([&] { return ask_port(far, 1); }) == "NodeLost");
        CHECK(sim.clock.boot_nanoseconds() < 7'000'000'000);
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a node that drains as after a signal stops its actors, and then leaves", "[world]")
{
    World::Settings settings = Cluster::settings(2, "none");
    settings.drains_like_signal = true;
    Cluster sim(1, settings);
    std::vector<std::string> notes;
    sim.on_node(1, &notes);
    sim.world.drain(1);
    sim.pass(janus::seconds(3));
    CHECK(notes == std::vector<std::string>{"stop shutdown"});
    CHECK(sim.world.living().size() == 1);
    CHECK(sim.finish() == "");
}

TEST_CASE("on node loss a monitor fires once, and a link ends its actor", "[world]")
{
    Cluster sim(5);
    std::vector<std::string> notes;
    auto const far = sim.on_node(1);
    auto const near = sim.world.node(0).spawn<Port>(&notes);
    auto const linked = sim.world.node(0).spawn<Port>();
    near.send(PortMsg::Meet{far, {}});
    linked.send(PortMsg::Meet{near, {far}});
    sim.world.after(janus::seconds(1), [&] { sim.world.crash(1); });
    sim.world.node(0).run([]() -> janus::Task<> {
        auto sleeping = janus::sleep(janus::seconds(20));
        co_await sleeping;
    });
    CHECK(notes == std::vector<std::string>{"down error(node_lost)"});
    CHECK(near.is_alive());
    CHECK_FALSE(far.is_alive());
    CHECK_FALSE(linked.is_alive());
    CHECK(sim.finish() == "");
}

TEST_CASE("an actor that ends notifies its watchers on other nodes", "[world]")
{
    Cluster sim(6);
    std::vector<std::string> notes;
    auto const far = sim.on_node(1);
    auto const near = sim.world.node(0).spawn<Port>(&notes);
    near.send(PortMsg::Meet{far, {}});
    sim.world.node(0).run([&]() -> janus::Task<> {
        auto sleeping = janus::sleep(janus::seconds(1));
        co_await sleeping;
        far.stop();
        auto waiting = janus::sleep(janus::seconds(1));
        co_await waiting;
    });
    CHECK(notes == std::vector<std::string>{"down normal"});
    CHECK(sim.finish() == "");
}

TEST_CASE("the same seed gives the same world", "[world]")
{
    std::uint64_t digests[2] = {};
    for (std::uint64_t& digest : digests) {
        for (std::uint64_t seed = 1; seed <= 5; ++seed) {
            Cluster sim(seed, 3, "mild");
            auto const far = sim.on_node(2);
            REQUIRE(sim.world.node(0).run([&] { return ask_port(far, 4); }) == "8");
            CHECK(sim.finish() == "");
            digest = digest * 31 + sim.events.digest();
        }
    }
    CHECK(digests[0] == digests[1]);
}

TEST_CASE("a frozen node replies when it resumes, and other nodes reply meanwhile", "[world]")
{
    Cluster sim(3, 3);
    auto const frozen = sim.on_node(1);
    auto const other = sim.on_node(2);
    sim.world.freeze(1, janus::seconds(2));
    std::int64_t const thaw = sim.clock.boot_nanoseconds() + 2'000'000'000;
    CHECK(sim.world.node(0).run([&] { return ask_port(other, 1); }) == "2");
    CHECK(sim.clock.boot_nanoseconds() < thaw);
    CHECK(sim.world.node(0).run([&] { return ask_port(frozen, 2); }) == "4");
    CHECK(sim.clock.boot_nanoseconds() >= thaw);
    CHECK(sim.finish() == "");
}

TEST_CASE("over a link that is cut one way the reply arrives after healing", "[world]")
{
    Cluster sim(3);
    auto const far = sim.on_node(1);
    sim.pass(janus::seconds(2));
    sim.world.cut(1, 0);
    sim.world.after(janus::seconds(2), [&] { sim.world.heal(); });
    CHECK(sim.world.node(0).run([&] { return ask_port(far, 2); }) == "4");
    CHECK(sim.clock.boot_nanoseconds() >= 4'000'000'000);
    CHECK(sim.finish() == "");
}

TEST_CASE("actors with the same number on two nodes have different pids", "[world]")
{
    Cluster sim(1, 3);
    janus::Pid const one = sim.on_node(1).id();
    janus::Pid const two = sim.on_node(2).id();
    REQUIRE(one.number == two.number);
    CHECK(one != two);
    CHECK(one.to_text().to_std() == "<2/" + std::to_string(one.number) + ">");
}

TEST_CASE("an actor that has ended stays dead when a node joins", "[world]")
{
    Cluster sim(1);
    auto const gone = sim.world.node(1).spawn<Port>();
    gone.stop();
    sim.pass(janus::seconds(1));
    sim.world.start_another();
    CHECK_FALSE(gone.is_alive());
}

// Asks, monitors and links across nodes while faults are injected. Returns the first violated
// invariant in 100 seeds, or in fewer under a sanitizer, where each takes much longer.
static std::string first_violation(std::optional<janus::detail::PlantedBug> planted)
{
    std::uint64_t const seeds = JANUS_SANITIZED && !planted ? 15 : 100;
    for (std::uint64_t seed = 1; seed <= seeds; ++seed) {
        std::vector<std::string> notes;
        Cluster sim(seed, 3, "mild,crash", planted);
        std::array const far{sim.on_node(1), sim.on_node(2)};
        sim.world.node(0).spawn<Port>(&notes).send(PortMsg::Meet{far[0], {far[1]}});
        sim.world.node(0).spawn<Port>(&notes).send(PortMsg::Meet{far[1], {}});
        for (std::size_t i = 0; i < 4; ++i) {
            sim.world.node(0).run([&] { return ask_port(far[i % 2], 3 - std::int64_t(i)); });
        }
        if (std::string const violation = sim.finish(); !violation.empty()) {
            return violation;
        }
        for (auto const& [node, peer] : sim.world.peers(0).all()) {
            REQUIRE(peer->open().calls == 0);
        }
    }
    return {};
}

TEST_CASE("whatever happens to the nodes, the invariants hold and nothing leaks", "[world]")
{
    CHECK(first_violation({}) == "");
}

#if JANUS_PLANTED_BUGS
TEST_CASE("planted bugs are found within 100 seeds", "[world]")
{
    namespace bugs = janus::detail::bugs;
    CHECK(first_violation(bugs::replies_twice) == "node 1: an ask was answered twice");
    CHECK(first_violation(bugs::forgets_monitor) ==
          "node 1: a monitor of an actor on another node can never fire");
}
#endif

} // namespace world_test
