// Tests the rules that keep a replaced node from serving, and what a node keeps during an outage.

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "store_cluster.hpp"

namespace world_test {

namespace {

using janus::detail::ModelStore;

// Requires that `is_safe` holds for the runtime as it is, and fails once `bug` is planted.
void check_needs_rule(PlantedBug bug, std::function<bool(std::optional<PlantedBug>)> const& is_safe)
{
    CHECK(is_safe({}));
    if (janus::detail::has_planted_bugs) {
        CHECK(!is_safe(bug));
    }
}

// Lets the time pass, and returns whether the node never held a lease without being a member.
bool serves_only_as_member(StoreCluster& sim, std::size_t node, janus::Duration time)
{
    for (std::int64_t const end = sim.now() + time.millis(); sim.now() < end;) {
        sim.world.run_for(janus::milliseconds(50));
        auto const id = sim.world.member(node).placement().lease.holder();
        if (sim.has_lease(node) && !sim.world.store().membership().is_active(id)) {
            return false;
        }
    }
    return true;
}

void separate(World& world, std::size_t one, std::size_t other)
{
    world.cut(one, other);
    world.cut(other, one);
}

} // namespace

TEST_CASE("a node that is cut off from its peers stops before they evict it", "[cluster]")
{
    check_needs_rule(janus::detail::bugs::serves_alone, [](auto bug) {
        StoreCluster sim(3, Replication::none, bug);
        sim.world.store().cut(1);
        separate(sim.world, 0, 1);
        separate(sim.world, 2, 1);
        return serves_only_as_member(sim, 1, janus::seconds(5)) && sim.count(Member::dead) == 1;
    });
}

TEST_CASE("a node behind a firewall that rejects is evicted only after its lease", "[cluster]")
{
    check_needs_rule(janus::detail::bugs::votes_during_lease_grant, [](auto bug) {
        StoreCluster sim(3, Replication::none, bug);
        sim.world.store().cut(1);
        for (std::size_t const other : {0U, 2U}) {
            sim.world.network().refuse(other, 1);
            sim.world.network().refuse(1, other);
        }
        return serves_only_as_member(sim, 1, janus::seconds(5)) && sim.count(Member::dead) == 1;
    });
}

TEST_CASE("a grant that arrives late does not prolong a lease", "[cluster]")
{
    StoreCluster sim(3, Replication::none);
    sim.world.store().cut(1);
    for (std::size_t const other : {0U, 2U}) {
        sim.world.cut(other, 1, janus::milliseconds(2'200));
        sim.world.after(janus::milliseconds(600), [&sim, other] { sim.world.cut(1, other); });
        sim.world.after(janus::milliseconds(2'500), [&sim, other] { sim.world.cut(other, 1); });
    }
    CHECK(serves_only_as_member(sim, 1, janus::seconds(6)));
    CHECK(sim.count(Member::dead) == 1);
}

TEST_CASE("a step of the server's clock evicts no node that is still serving", "[cluster]")
{
    check_needs_rule(janus::detail::bugs::trusts_server_clock, [](auto bug) {
        StoreCluster sim(3, Replication::none, bug);
        for (std::size_t const node : {1U, 2U}) {
            sim.world.store().cut(node);
            separate(sim.world, 0, node);
        }
        sim.world.run_for(janus::seconds(1));
        sim.world.store().step_clock(janus::minutes(3));
        return serves_only_as_member(sim, 1, janus::seconds(14)) && sim.count(Member::dead) == 2;
    });
}

TEST_CASE("nodes that keep failing to join let a new node go first", "[cluster]")
{
    StoreCluster sim(2, Replication::none);
    for (int failing = 0; failing < 5; ++failing) {
        separate(sim.world, 0, sim.world.start_another());
    }
    sim.world.run_for(janus::seconds(90));
    for (int added = 0; added < 3; ++added) {
        std::size_t const node = sim.world.start_another();
        sim.world.run_for(janus::seconds(13)); // the attempt of another node may just have begun
        CHECK(sim.has_lease(node));
    }
    CHECK(sim.finish() == "");
}

TEST_CASE("nodes that keep failing to join take turns", "[cluster]")
{
    StoreCluster sim(2, Replication::none);
    for (int failing = 0; failing < 3; ++failing) {
        separate(sim.world, 0, sim.world.start_another());
    }
    std::vector<std::string> attempts;
    for (int second = 0; second < 150; ++second) {
        sim.world.run_for(janus::seconds(1));
        Member const newest = sim.world.store().membership().members.back();
        if (newest.status == Member::joining &&
            (attempts.empty() || attempts.back() != newest.address.view())) {
            attempts.push_back(newest.address.to_std());
        }
    }
    CAPTURE(attempts);
    REQUIRE(attempts.size() >= 10);
    CHECK(std::equal(attempts.begin() + 3, attempts.end(), attempts.begin()));
    CHECK(sim.finish() == "");
}

TEST_CASE("no second cluster is founded beside members that a failover forgot", "[cluster]")
{
    check_needs_rule(janus::detail::bugs::adopts_timeline_early, [](auto bug) {
        StoreCluster sim(2, Replication::asynchronous, bug);
        sim.world.store().cut(0);
        sim.world.store().cut(1);
        sim.world.store().fail_over_to_empty_standby();
        std::size_t const founder = sim.world.start_another();
        for (int second = 0; second < 70 && !sim.has_lease(founder); ++second) {
            sim.world.run_for(janus::seconds(1));
        }
        return sim.has_lease(founder) && !sim.has_lease(1);
    });
}

TEST_CASE("no node serves beside members that an emptied table has forgotten", "[cluster]")
{
    StoreCluster sim(3, Replication::none);
    bool const is_founder_new = GENERATE(false, true);
    separate(sim.world, 0, 1);
    separate(sim.world, 0, 2);
    for (std::size_t node = is_founder_new ? 0 : 1; node < 3; ++node) {
        sim.world.store().cut(node);
    }
    sim.world.store().empty_membership_table();
    std::size_t const founder = is_founder_new ? sim.world.start_another() : 0;
    sim.world.run_for(janus::seconds(4));
    CHECK((sim.has_lease(1) && !sim.has_lease(founder)));
    sim.world.run_for(janus::seconds(10));
    CHECK((!sim.has_lease(1) && sim.has_lease(founder)));
}

TEST_CASE("a vote whose retraction a failover has lost does not count", "[cluster]")
{
    check_needs_rule(janus::detail::bugs::counts_old_votes, [](auto bug) {
        StoreCluster sim(3, Replication::asynchronous, bug);
        sim.world.cut(2, 1);
        sim.world.run_for(janus::seconds(5));
        auto const fail_over = sim.world.store().copy_to_standby();
        sim.world.heal();
        sim.world.run_for(janus::seconds(5));
        sim.world.store().cut(2); // so that it cannot retract its vote again
        fail_over();
        sim.world.cut(0, 1);
        sim.world.run_for(janus::seconds(6));
        return sim.count(Member::dead) == 0;
    });
}

TEST_CASE("a member grants no lease while another node can carry its ballot", "[cluster]")
{
    check_needs_rule(janus::detail::bugs::grants_despite_ballot, [](auto bug) {
        StoreCluster sim(3, Replication::none, bug);
        sim.world.cut(2, 1);
        sim.world.run_for(janus::seconds(5));
        sim.world.network().heal();
        sim.world.store().cut(2); // so that its ballot stays in the table
        separate(sim.world, 0, 1);
        sim.world.run_for(janus::seconds(5));
        return sim.count(Member::dead) == 1 && sim.world.violation().empty();
    });
}

TEST_CASE("a node that still writes to the former primary stops before its removal", "[cluster]")
{
    StoreCluster sim(3, Replication::asynchronous);
    sim.world.store().copy_to_standby({1}, janus::seconds(30))();
    sim.world.run_for(janus::seconds(29));
    sim.world.store().cut(1);
    sim.world.run_for(janus::seconds(27));
    CHECK(sim.has_lease(1));
    sim.world.run_for(janus::seconds(6));
    CHECK(!sim.has_lease(1)); // although its last heartbeat is only 33 s old
    CHECK(!sim.log.has("node 'node-2' is declared dead"));
    sim.world.run_for(janus::seconds(5));
    CHECK(sim.log.has("node 'node-2' is declared dead by silence"));
}

TEST_CASE("a node without the store holds its replies after 10 s, and loses nothing", "[cluster]")
{
    StoreCluster sim(3, Replication::none);
    sim.world.store().cut(ModelStore::all_nodes, janus::seconds(40));
    std::int64_t const start = sim.now();
    sim.world.run_for(janus::seconds(8));
    CHECK(sim.ask(1, 0, 2) == "1");
    CHECK(sim.world.member(1).readiness_problem() == ""); // no other node is better
    sim.world.run_for(janus::seconds(3));
    CHECK(sim.world.member(1).readiness_problem() != "");
    sim.flood(1, 2, 3, 0);
    CHECK(sim.ask(1, 0, 2) == "4");
    CHECK(sim.now() - start >= 40'000);
    CHECK(sim.count(Member::dead) == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a slow failover discards grains only without a synchronous standby", "[cluster]")
{
    for (Replication const replication : {Replication::synchronous, Replication::none}) {
        StoreCluster sim(3, replication);
        sim.fail_over_after(janus::seconds(20));
        sim.world.run_for(janus::seconds(3));
        bool const is_synchronous = replication == Replication::synchronous;
        CHECK(sim.has_lease(1) == is_synchronous);
        CHECK(sim.count(Member::dead) == (is_synchronous ? 0 : 3));
        CHECK(sim.world.run_until_stable());
        CHECK(sim.ask(1, 0) == "1");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("grains are dropped when the store returns to an earlier timeline", "[cluster]")
{
    StoreCluster sim(3, Replication::asynchronous);
    auto const return_to_first_primary = sim.world.store().copy_timeline();
    sim.world.store().copy_to_standby()();
    sim.world.run_for(janus::seconds(6));
    REQUIRE(sim.write());
    return_to_first_primary();
    sim.world.run_for(janus::seconds(3));
    REQUIRE(sim.world.run_until_stable());
    CHECK(sim.ask(1, ++sim.serial) == "2");
    CHECK(sim.finish() == "");
}

TEST_CASE("a node that reaches the new primary late brings no lost write back", "[cluster]")
{
    for (bool const is_evicted : {false, true}) {
        StoreCluster sim(3, Replication::asynchronous);
        auto const fail_over = sim.world.store().copy_to_standby();
        REQUIRE((sim.write() && sim.write() && sim.write()));
        sim.world.store().cut(1);
        fail_over();
        sim.world.run_for(janus::seconds(is_evicted ? 70 : 40));
        if (is_evicted) {
            REQUIRE(sim.ask(1, ++sim.serial) == "2");
        }
        sim.world.heal();
        sim.world.run_for(janus::seconds(5));
        CHECK(sim.ask(1, ++sim.serial) == (is_evicted ? "3" : "2"));
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("members lengthen their grace period when a standby appears", "[cluster]")
{
    StoreCluster sim(3, Replication::none);
    auto const recorded = [&] { return sim.world.store().membership().members[0].grace_period; };
    auto const outlasts_outage = [&] {
        sim.world.store().cut(ModelStore::all_nodes, janus::seconds(12));
        sim.world.run_for(janus::milliseconds(11'500));
        bool const has_lease = sim.has_lease(0);
        sim.world.run_for(janus::seconds(3));
        return has_lease;
    };
    CHECK(recorded() == janus::seconds(10));
    sim.world.store().replication = Replication::asynchronous;
    sim.world.run_for(janus::seconds(2));
    CHECK(recorded() == janus::seconds(60));
    CHECK(!outlasts_outage());                         // the standby may not have the entry yet
    sim.world.store().replication = Replication::none; // as an isolated primary would report
    sim.world.run_for(janus::seconds(50));
    CHECK(outlasts_outage());
    sim.world.store().replication = Replication::synchronous;
    sim.world.run_for(janus::seconds(2));
    CHECK(recorded() == janus::seconds(10));
    CHECK(!outlasts_outage());
}

TEST_CASE("a shutdown without the store gives up at --drain, and reports the loss", "[cluster]")
{
    auto const stop_second_node = [](std::optional<std::size_t> without_store) {
        StoreCluster sim(3, Replication::none);
        if (without_store) {
            sim.world.store().cut(*without_store);
        }
        sim.flood(1, 0, 3, 0);
        std::int64_t const start = sim.now();
        sim.world.node(1).stop();
        CHECK(sim.now() - start < 30'000);
        CHECK(sim.log.has("lost its membership while it was draining") == (without_store == 1U));
        CHECK(sim.log.has("has not recorded that this node has left") ==
              (without_store == ModelStore::all_nodes));
        int const exit_code = sim.world.node(1).exit_code();
        sim.world.crash(1);
        return exit_code;
    };
    CHECK(stop_second_node({}) == 0);
    CHECK(stop_second_node(1) == 1);
    CHECK(stop_second_node(ModelStore::all_nodes) == 1);
}

TEST_CASE("a member whose heartbeat is overdue is not ready and gets no new grains", "[cluster]")
{
    StoreCluster sim(3, Replication::none);
    sim.world.store().cut(2);
    sim.world.run_for(janus::seconds(6));
    CHECK(sim.has_lease(2));
    CHECK(sim.world.member(2).readiness_problem() == "cannot reach the store, but other nodes can");
    std::int64_t const start = sim.now();
    for (std::int64_t key = 10; key < 30; ++key) {
        REQUIRE(sim.ask(key, 1) == "1");
    }
    CHECK(sim.now() - start < 2'000);
    sim.world.heal();
    sim.world.run_for(janus::seconds(2));
    CHECK(sim.world.member(2).readiness_problem() == "");
    CHECK(sim.finish() == "");
}

} // namespace world_test
