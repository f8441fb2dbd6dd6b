// Tests how long each kind of outage lasts in a simulated cluster. The limits are those of the
// table in docs/internals/membership.md.

#include <catch2.hpp>

#include "store_cluster.hpp"

namespace world_test {

namespace {

// Returns the milliseconds until the node `from` can write to grain 1 again.
std::int64_t time_until_written(StoreCluster& sim, std::size_t from = 0)
{
    std::int64_t const start = sim.now();
    while (!sim.write(from) && sim.now() - start < 100'000) {
        sim.world.run_for(janus::milliseconds(50));
    }
    return sim.now() - start;
}

// Requires an outage that ends soon after the grace period, and never before it.
void check_lasts_one_grace_period(std::int64_t milliseconds, Replication replication)
{
    CAPTURE(replication);
    bool const is_long = replication == Replication::asynchronous;
    CHECK(milliseconds > (is_long ? 60'000 : 10'000));
    CHECK(milliseconds < (is_long ? 67'000 : 14'000));
}

} // namespace

TEST_CASE("nodes with new addresses replace a killed cluster after one grace period", "[cluster]")
{
    for (Replication const replication : {Replication::none, Replication::asynchronous}) {
        StoreCluster sim(3, replication);
        for (std::size_t node = 0; node < 3; ++node) {
            sim.world.crash(node, true);
            sim.world.start_another();
        }
        check_lasts_one_grace_period(time_until_written(sim, 3), replication);
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a node that could not join tries again once the dead members are gone", "[cluster]")
{
    StoreCluster sim(2, Replication::none);
    sim.world.crash(0, true);
    sim.world.crash(1, true);
    std::size_t const node = sim.world.start_another();
    check_lasts_one_grace_period(time_until_written(sim, node), Replication::none);
    CHECK(sim.count(Member::left) == 1); // its first attempt
}

TEST_CASE("a node that loses only the store loses its grains after one grace period", "[cluster]")
{
    for (Replication const replication : {Replication::none, Replication::asynchronous}) {
        StoreCluster sim(3, replication);
        sim.world.store().cut(1);
        check_lasts_one_grace_period(time_until_written(sim), replication);
        CHECK(sim.log.has("node 'node-2' is declared dead by silence"));
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a node that misses the new primary loses its grains after one grace period", "[cluster]")
{
    for (Replication const replication : {Replication::synchronous, Replication::asynchronous}) {
        StoreCluster sim(3, replication);
        sim.world.store().cut(1);
        sim.world.store().copy_to_standby()();
        check_lasts_one_grace_period(time_until_written(sim), replication);
        // After an asynchronous failover the other two nodes have rejoined.
        CHECK(sim.count(Member::dead) == (replication == Replication::synchronous ? 1 : 3));
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("the majority that survives an asynchronous failover evicts a dead node", "[cluster]")
{
    for (bool const loses_claims : {false, true}) {
        CAPTURE(loses_claims);
        StoreCluster sim(3, Replication::asynchronous);
        auto const fail_over = sim.world.store().copy_to_standby();
        if (loses_claims) {
            REQUIRE(sim.move(2, "node-1") == "");
            REQUIRE(sim.move(3, "node-3") == "");
            REQUIRE(sim.ask(2, 1) + sim.ask(3, 1) == "11");
        }
        sim.world.run_for(janus::milliseconds(1'500)); // the standby also lacks heartbeats
        sim.world.crash(1, true);
        fail_over();
        CHECK(time_until_written(sim) < 6'000);
        CHECK(sim.log.has("drops its grains"));
        CHECK(sim.ask(2, 0) == "0");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("one survivor of two waits out the grace period after a slow failover", "[cluster]")
{
    StoreCluster sim(2, Replication::asynchronous);
    sim.world.crash(1, true);
    sim.fail_over_after(janus::seconds(5));
    check_lasts_one_grace_period(time_until_written(sim), Replication::asynchronous);
    CHECK(sim.finish() == "");
}

TEST_CASE("a killed node is evicted when its lease grants have expired", "[cluster]")
{
    for (bool const with_machine : {false, true}) {
        StoreCluster sim(3, Replication::asynchronous);
        sim.world.crash(1, with_machine);
        std::int64_t const outage = time_until_written(sim);
        CHECK(outage > 2'400);
        CHECK(outage < 4'500);
        CHECK(sim.world.node(0).run(&janus::cluster::nodes).len() == 2);
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a minority waits for the grace period that each member has recorded", "[cluster]")
{
    World::Settings settings = StoreCluster::settings(3, Replication::asynchronous);
    settings.options.cluster.store_grace_period = janus::seconds(20);
    StoreCluster sim(settings);
    sim.world.crash(1, true);
    sim.world.crash(2, true);
    std::int64_t const outage = time_until_written(sim);
    CHECK(outage > 20'000);
    CHECK(outage < 25'000);
}

} // namespace world_test
