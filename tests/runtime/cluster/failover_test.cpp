// Tests a simulated cluster whose store fails over to a standby.

#include <catch2.hpp>

#include "store_cluster.hpp"

namespace world_test {

constexpr char const* loss_notice = "may have lost its last writes; this node drops its grains";

TEST_CASE("a cluster continues from what an asynchronous standby has", "[cluster]")
{
    for (int const lag : {0, 3'000}) {
        StoreCluster sim(3, Replication::asynchronous);
        auto const fail_over = sim.world.store().copy_to_standby();
        REQUIRE(sim.write());
        REQUIRE(sim.move(1, "node-3") == "");
        REQUIRE(sim.write());
        REQUIRE(sim.ask(2, 1) == "1"); // the standby has no row for grain 2
        sim.pass(janus::milliseconds(lag));
        fail_over();
        sim.pass(janus::seconds(6));
        CHECK(sim.log.has(loss_notice));
        CHECK(sim.count(Member::dead) == 3);
        CHECK(sim.count(Member::active) == 3);
        CHECK(sim.ask(1, 0) == "1");
        CHECK(sim.ask(2, 0) == "0");
        CHECK(sim.write());
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a node that has seen the new timeline gives no reply from a lost state", "[cluster]")
{
    StoreCluster sim(3, Replication::asynchronous);
    auto const fail_over = sim.world.store().copy_to_standby();
    REQUIRE(sim.write());
    fail_over();
    while (sim.world.store().is_behind(1)) {
        sim.world.run_for(janus::milliseconds(1));
    }
    CHECK(!sim.has_lease(1));
    CHECK(sim.ask(1, 0, 1) != "2");
}

// The standby is synchronous in name only, as when a failover tool promotes the wrong server.
TEST_CASE("all nodes drop their grains if one of them can prove a loss", "[cluster]")
{
    StoreCluster sim(3, Replication::synchronous);
    // Only the first node raises its counter beyond that of the standby.
    sim.world.store().cut(1);
    sim.world.store().cut(2);
    sim.pass(janus::milliseconds(300));
    auto const fail_over = sim.world.store().copy_to_standby();
    sim.pass(janus::milliseconds(1'200));
    fail_over();
    sim.world.store().heal();
    sim.world.store().cut(0, janus::milliseconds(1'500));
    while (sim.world.store().is_behind(1)) {
        sim.world.run_for(janus::milliseconds(1));
    }
    CHECK(!sim.has_lease(1)); // it waits for the verdict of the first node
    CHECK(!sim.log.has(loss_notice));
    sim.pass(janus::seconds(8));
    CHECK(sim.count(Member::dead) == 3);
    CHECK(sim.count(Member::active) == 3);
    CHECK(sim.ask(1, 0) == "1");
    CHECK(sim.finish() == "");
}

TEST_CASE("no grain stays on a node whose claim a synchronous failover has undone", "[cluster]")
{
    StoreCluster sim(3, Replication::synchronous);
    janus::detail::ModelStore& store = sim.world.store();
    store.lose_standby(janus::milliseconds(500), true);
    // The third node has claimed a row for the first, and never learns the outcome.
    janus::StoreKey const key{store.rows().rbegin()->first.type,
                              *janus::detail::encode_key(std::tuple<std::int64_t>{2})};
    janus::detail::NodeId const first = sim.world.member(0).member_id();
    store.rows()[key] = {.bytes = {}, .epoch = 1, .owner = first};
    REQUIRE(sim.ask(2, 0) == "0");
    REQUIRE(store.failovers() == 0);
    sim.pass(janus::seconds(10));
    CHECK(!store.membership().is_live(first));
    CHECK(sim.finish() == "");
}

TEST_CASE("a cluster follows two failovers that its nodes see at different times", "[cluster]")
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
    CHECK(sim.ask(1, 0) == "1");
    CHECK(sim.ask(2, 0) == "0");
    CHECK(sim.finish() == "");
}

TEST_CASE("no node lists rows of a former primary once the new one has a write", "[cluster]")
{
    StoreCluster sim(3, Replication::synchronous);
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

TEST_CASE("failover to a synchronous standby fails no read and evicts no node", "[cluster]")
{
    StoreCluster sim(3, Replication::synchronous);
    sim.world.store().copy_to_standby()();
    for (int i = 0; i < 30; ++i) {
        REQUIRE(sim.ask(1, 0) == "1");
        sim.pass(janus::milliseconds(100));
    }
    CHECK(sim.ask(1, ++sim.serial) == "2");
    CHECK(sim.count(Member::dead) == 0);
    CHECK(!sim.log.has(loss_notice));
}

TEST_CASE("a member that the standby never knew drops its grains", "[cluster]")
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
    CHECK(sim.ask(1, 2) == "1");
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
    CHECK(sim.ask(1, 0) == "0");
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
