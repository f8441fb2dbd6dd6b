// Tests a simulated cluster whose store fails over to a standby.

#include <catch2.hpp>

#include "store_cluster.hpp"

namespace world_test {

TEST_CASE("writes that a standby lacks are written back, even for migrated grains", "[cluster]")
{
    for (int const lag : {0, 3'000}) {
        Grains sim(1, 3);
        REQUIRE(sim.move(1, "node-2") == "");
        REQUIRE(sim.ask(1, 1) == "1");
        auto const fail_over = sim.world.store().copy_to_standby();
        REQUIRE(sim.ask(1, 2) == "2");
        REQUIRE(sim.move(1, "node-3") == "");
        REQUIRE(sim.ask(1, 3) == "3");
        REQUIRE(sim.ask(2, 1) == "1"); // the standby has no row for grain 2
        sim.pass(janus::milliseconds(lag));
        fail_over();
        sim.pass(janus::seconds(15));
        CHECK(sim.log.has("states written back"));
        CHECK(sim.ask(1, 4) == "4");
        CHECK(sim.ask(2, 2) == "2");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a node that writes back to a former primary does so again on the new one", "[cluster]")
{
    StoreCluster sim(3, Replication::asynchronous);
    auto const fail_over = sim.world.store().copy_to_standby({0, 1, 2}, janus::seconds(30));
    REQUIRE(sim.move(2, "node-2") == "");
    REQUIRE(sim.ask(2, 1, 1) == "1"); // the standby lacks the claim and the write
    fail_over();
    // Only the second node ever sees the first standby, which has been replaced by then.
    sim.world.store().copy_to_standby({1}, janus::seconds(20))();
    sim.pass(janus::seconds(25));
    REQUIRE(sim.world.run_until_stable());
    CHECK(sim.ask(2, 0) == "1");
    CHECK(sim.finish() == "");
}

TEST_CASE("no node lists rows of a former primary once the new one has a write", "[cluster]")
{
    StoreCluster sim(3, Replication::asynchronous);
    auto const can_list = [&] {
        auto const is_done = std::make_shared<bool>(false);
        sim.world.member(2).placement().host.shared_store().list(
            {}, 1, [is_done](janus::ListResult const& result) {
                *is_done = result.status == janus::StoreStatus::done;
            });
        sim.world.run_for(janus::seconds(1));
        return *is_done;
    };
    REQUIRE(can_list());
    sim.world.store().copy_to_standby({2}, janus::seconds(30))();
    REQUIRE(sim.write());
    CHECK(!can_list());
}

TEST_CASE("changes of a large state are written back long after its snapshot", "[cluster]")
{
    Grains sim(2, 2);
    for (std::int64_t caller = 1; caller <= 200; ++caller) {
        sim.ask(1, caller << 32);
    }
    sim.pass(janus::seconds(130));
    auto const fail_over = sim.world.store().copy_to_standby();
    sim.ask(1, 1);
    REQUIRE(sim.ask(1, 2) == "202");
    sim.pass(janus::seconds(2));
    fail_over();
    sim.pass(janus::seconds(15));
    CHECK(sim.ask(1, 3) == "203");
}

TEST_CASE("failover to an up-to-date standby interrupts no read and evicts no node", "[cluster]")
{
    Grains sim(3, 3);
    REQUIRE(sim.ask(1, 1) == "1");
    sim.pass(janus::seconds(2)); // a node that has just joined has no lease yet
    sim.world.store().copy_to_standby()();
    for (int i = 0; i < 30; ++i) {
        REQUIRE(sim.ask(1, 0) == "1");
        sim.pass(janus::milliseconds(100));
    }
    CHECK(sim.ask(1, 2) == "2");
    CHECK(sim.count(Member::dead) == 0);
}

TEST_CASE("a member that the standby never knew still writes back", "[cluster]")
{
    Grains sim(4, 2);
    auto const fail_over = sim.world.store().copy_to_standby();
    sim.world.start_another();
    REQUIRE(sim.world.run_until_stable());
    REQUIRE(sim.move(1, "node-3") == "");
    REQUIRE(sim.ask(1, 1) == "1");
    sim.world.freeze(2, janus::seconds(4));
    fail_over();
    sim.pass(janus::seconds(2));
    REQUIRE(sim.world.run_until_stable());
    CHECK(sim.ask(1, 2) == "2");
    CHECK(sim.finish() == "");
}

// A row can go missing after a failover: a request that was meant for the former server deletes the
// heartbeat row of a node that had left the cluster only on that server.
TEST_CASE("a member whose heartbeat row is missing counts as silent", "[cluster]")
{
    Grains sim(6, 3);
    sim.world.crash(1, true);
    sim.world.crash(2, true);
    sim.world.store().delete_heartbeats();
    CHECK(sim.world.run_until_stable());
}

TEST_CASE("a node whose death the standby forgot does not handle its old messages", "[cluster]")
{
    Grains sim(8, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    sim.pass(janus::seconds(2));
    sim.flood(1, 0, 5, 100);
    sim.pass(janus::milliseconds(50));
    sim.world.freeze(1, janus::seconds(60));
    sim.world.cut(0, 1);
    sim.world.cut(2, 1);
    auto const fail_over = sim.world.store().copy_to_standby();
    sim.pass(janus::seconds(6));
    REQUIRE(sim.count(Member::dead) == 1);
    sim.flood(1, 0, 3, 0);
    REQUIRE(sim.ask(1, 0) == "3");
    fail_over();
    sim.pass(janus::milliseconds(1'500));
    sim.world.heal();
    sim.pass(janus::seconds(15));
    CHECK(sim.ask(1, 0) == "3");
}

TEST_CASE("the simulator sees an acknowledged write being overwritten", "[cluster]")
{
    Grains sim(7, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.ask(1, 1) == "1");
    janus::StoreRow& row = sim.world.store().rows().rbegin()->second;
    janus::StoreRow const earlier = row;
    REQUIRE(sim.ask(1, 2) == "2");
    row = earlier;
    REQUIRE(sim.move(1, "node-3") == "");
    sim.ask(1, 3);
    CHECK(sim.finish() == "an acknowledged write is overwritten");
}

TEST_CASE("a node that comes back late overwrites nothing", "[cluster]")
{
    Grains sim(5, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    auto const fail_over = sim.world.store().copy_to_standby();
    for (std::int64_t number = 1; number <= 5; ++number) {
        sim.ask(1, number);
    }
    sim.world.freeze(1, janus::seconds(200));
    fail_over();
    sim.pass(janus::seconds(170));
    REQUIRE(sim.ask(1, 6) == "1");
    sim.pass(janus::seconds(50));
    CHECK(sim.ask(1, 7) == "2");
}

} // namespace world_test
