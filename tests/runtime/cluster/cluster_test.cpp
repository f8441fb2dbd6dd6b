// Tests membership, takeover and migration in a simulated cluster.

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "sample_grains.hpp"

namespace world_test {

TEST_CASE("under all faults callers see one grain, and their messages in order", "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= 6; ++seed) {
        CAPTURE(seed);
        CHECK(run_workload(seed) == "");
    }
}

TEST_CASE("a node rejoins after the attempts of nodes that are still cut off", "[cluster]")
{
    CHECK(run_workload(85) == "");
}

// Sanitizer builds skip this test, because it would take a minute and find nothing more.
#if JANUS_PLANTED_BUGS && !JANUS_SANITIZED
TEST_CASE("planted bugs of a cluster are found within 200 seeds", "[cluster]")
{
    namespace bugs = janus::detail::bugs;
    using janus::detail::PlantedBug;
    for (PlantedBug const bug : {bugs::serves_alone, bugs::takes_from_living}) {
        std::uint64_t seed = 1;
        while (run_workload(seed, bug).empty()) {
            REQUIRE(++seed <= 200);
        }
        CAPTURE(bug.name, seed);
        CHECK(run_workload(seed) == "");
    }
}
#endif

TEST_CASE("a node that was declared dead rejoins, and its plain actors keep running", "[cluster]")
{
    Grains sim(2, 3);
    auto const actor = sim.world.node(1).spawn<Port>();
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.ask(1, 1) == "1");
    sim.world.freeze(1, janus::seconds(30));
    sim.pass(janus::seconds(10));
    CHECK(sim.ask(1, 2) == "2");
    sim.pass(janus::seconds(25));
    CHECK(sim.log.has("this node 'node-2' is declared dead by votes"));
    CHECK(sim.ask(1, 0, 1) == "2");
    CHECK(actor.is_alive());
    CHECK(sim.finish() == "");
}

TEST_CASE("one bad link evicts no node out of three, but one node out of two", "[cluster]")
{
    for (std::size_t const nodes : {3U, 2U}) {
        Grains sim(3, nodes);
        sim.world.cut(0, 1);
        sim.pass(janus::seconds(40));
        CHECK(sim.count(Member::dead) == 3 - nodes);
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("grains are rebalanced onto a new node and migrated off a draining one", "[cluster]")
{
    Grains sim(9, 2);
    for (std::int64_t key = 0; key < 100; ++key) {
        REQUIRE(sim.ask(key, 1) == "1");
    }
    CHECK(sim.hosted(1) > 35);
    sim.world.start_another();
    sim.pass(janus::seconds(200));
    CHECK((sim.hosted(2) >= 26 && sim.hosted(2) < 34));
    sim.world.drain(1);
    sim.pass(janus::seconds(5));
    CHECK(sim.hosted(0) + sim.hosted(2) == 100);
    CHECK(sim.move(1, "node-2") == "unknown_node");
}

TEST_CASE("a stateless grain is activated on the node that it migrated to", "[cluster]")
{
    Grains sim(11, 3);
    for (std::int64_t key = 0; key < 10; ++key) {
        REQUIRE(sim.move(key, "node-1") == "");
        sim.pass(janus::seconds(1));
        REQUIRE(sim.ask(key, 1) == "1");
    }
    CHECK(sim.hosted(0) == 10);
}

TEST_CASE("a node forgets the grains of others that it no longer uses", "[cluster]")
{
    Grains sim(10, 2);
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.ask(1, 1) == "1");
    auto const address = sim.world.node(0).grain<Tally>(1).address();
    sim.pass(janus::seconds(1));
    CHECK(address.cell->generation == address.generation);
    sim.pass(janus::seconds(125));
    CHECK(address.cell->generation != address.generation);
}

} // namespace world_test
