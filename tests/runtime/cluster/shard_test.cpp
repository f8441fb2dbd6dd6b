// Tests that a store's shards fail separately, and how a large cluster divides the reminder scan.

#include <catch2.hpp>

#include "activation/grain_host.hpp"
#include "client/gateway.hpp"
#include "peer/cluster_bugs.hpp"
#include "store_cluster.hpp"

namespace world_test {

namespace {

using janus::detail::ModelShards;
using janus::detail::StoreReach;

struct ShardedCluster : StoreCluster {
    explicit ShardedCluster(std::optional<PlantedBug> planted = {}) : StoreCluster(sharded(planted))
    {}

    static World::Settings sharded(std::optional<PlantedBug> planted)
    {
        World::Settings made = settings(3, Replication::synchronous, planted);
        made.is_sharded = true;
        return made;
    }
    ModelShards& shards() { return world.store().shards(); }
    std::size_t shard_of(std::int64_t key)
    {
        return shards().part_of({"", *janus::detail::encode_key(std::tuple{key})});
    }
    std::size_t worker_of(std::int64_t key) { return shards().worker_of(shard_of(key)); }
    bool is_ready(std::size_t node) { return world.member(node).readiness_problem().empty(); }
    std::size_t start_without_workers(StoreReach reach)
    {
        for (std::size_t worker = 0; worker < ModelShards::workers; ++worker) {
            shards().cut(world.size(), worker, janus::minutes(5), reach);
        }
        std::size_t const node = world.start_another();
        REQUIRE(world.run_until_stable());
        return node;
    }
};

janus::Behaviour count_success(std::int64_t key, int& successes)
{
    auto asking = janus::grain<Tally>(key).ask(PortMsg::Count{1, {}}, janus::seconds(30));
    janus::Result<std::int64_t> const reply = co_await asking;
    successes += reply.is_ok() ? 1 : 0;
}

} // namespace

TEST_CASE("a dead worker stops only its own grains, and ends no lease", "[cluster]")
{
    ShardedCluster sim;
    StoreReach const reach = GENERATE(StoreReach::refused, StoreReach::ignored);
    std::size_t const dead = sim.worker_of(1);
    sim.shards().cut(ModelShards::all_nodes, dead, janus::seconds(60), reach);
    for (std::int64_t key = 1; key < 200; ++key) {
        if (sim.worker_of(key) == dead) {
            sim.flood(key, static_cast<std::size_t>(key % 3), 1, 0);
        }
    }
    sim.world.run_for(janus::seconds(20));
    for (std::int64_t key = 2; key < 30; ++key) {
        std::int64_t const start = sim.now();
        if (sim.worker_of(key) != dead) {
            CHECK(sim.ask(key, 1) == "1");
            CHECK(sim.now() - start < 1'000);
        }
    }
    CHECK((sim.has_lease(0) && sim.has_lease(1) && sim.has_lease(2)));
    CHECK(!sim.write());
    sim.world.run_for(janus::seconds(60));
    CHECK(sim.write());
    CHECK(sim.count(Member::dead) == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a worker that is dead for all nodes leaves them ready, and members", "[cluster]")
{
    ShardedCluster sim;
    std::uint64_t const view = sim.world.store().membership().view;
    for (std::size_t node = 0; node < 3; ++node) {
        sim.shards().cut(node, sim.worker_of(1), janus::seconds(25),
                         node == 0 ? StoreReach::refused : StoreReach::ignored);
    }
    for (int step = 0; step < 160; ++step) {
        sim.world.run_for(janus::milliseconds(250));
        REQUIRE((sim.is_ready(0) && sim.is_ready(1) && sim.is_ready(2)));
    }
    CHECK(sim.world.store().membership().view == view);
    CHECK(sim.finish() == "");
}

TEST_CASE("a node without workers gets no grains, is not ready, and passes calls on", "[cluster]")
{
    ShardedCluster sim;
    std::size_t const node =
        sim.start_without_workers(GENERATE(StoreReach::refused, StoreReach::ignored));
    for (std::int64_t key = 2; key < 60; ++key) {
        REQUIRE(sim.ask(key, 1, key % 2 == 0 ? node : 0) == "1");
    }
    CHECK(sim.move(1, "node-4") != "");
    sim.world.drain(1);
    sim.world.run_for(janus::seconds(10));
    CHECK(sim.hosted(node) == 0);
    CHECK((sim.is_ready(0) && !sim.is_ready(node)));

    sim.world.heal();
    sim.world.run_for(janus::seconds(4));
    CHECK(sim.is_ready(node));
    CHECK(sim.move(1, "node-4") == "");
    CHECK(sim.finish() == "");
}

TEST_CASE("a node without workers passes on a limited number of lookups at once", "[cluster]")
{
    constexpr int calls = 600;
    int successes = 0;
    ShardedCluster sim;
    std::size_t const node = sim.start_without_workers(StoreReach::ignored);
    for (std::size_t worker = 0; worker < ModelShards::workers; ++worker) {
        for (std::size_t other = 0; other < node; ++other) {
            sim.shards().cut(other, worker, janus::seconds(1), StoreReach::ignored);
        }
    }
    for (std::int64_t key = 2; key < 2 + calls; ++key) {
        janus::detail::start_function(sim.world.node(node).runtime(), count_success(key, successes),
                                      true);
    }
    sim.world.run_for(janus::milliseconds(500));
    std::int64_t cells = 0;
    for (std::size_t other = 0; other < node; ++other) {
        cells += janus::detail::host_of(sim.world.node(other).runtime()).cell_count();
    }
    CHECK(cells <= 256 + 3); // each node may also know the first grain
    sim.world.run_for(janus::seconds(20));
    CHECK(successes == calls);
    CHECK(sim.finish() == "");
}

TEST_CASE("a node that loses a worker gives its grains up, and only once", "[cluster]")
{
    ShardedCluster sim;
    std::int64_t other = 2;
    while (sim.worker_of(other) == sim.worker_of(1)) {
        ++other;
    }
    REQUIRE(sim.move(other, "node-2") == "");
    REQUIRE(sim.ask(other, 1) == "1");
    StoreReach const reach = GENERATE(StoreReach::refused, StoreReach::ignored);
    sim.shards().cut(1, sim.worker_of(1), janus::minutes(5), reach);
    sim.world.run_for(janus::seconds(35));
    CHECK(sim.write());
    CHECK(sim.write(1));
    CHECK(sim.ask(other, 2) == "2");
    CHECK(!sim.is_ready(1));
    sim.world.run_for(janus::seconds(45));
    CHECK((sim.count(Member::left) == 1 && sim.count(Member::active) == 3));
    CHECK(status_for_clients(sim.world.member(0)).dead.len() == 1);
    CHECK(sim.finish() == "");
}

TEST_CASE("a claim without a proof causes an evacuation only for its own shard", "[cluster]")
{
    ShardedCluster sim;
    sim.shards().cut(3, sim.worker_of(1), janus::minutes(5), StoreReach::refused);
    auto& member = sim.world.member(sim.world.start_another());
    REQUIRE(sim.world.run_until_stable());
    std::int64_t other = 2;
    while (sim.worker_of(other) == sim.worker_of(1)) {
        ++other;
    }
    for (std::int64_t const key : {other, std::int64_t{1}}) {
        member.placement().note_unproven_claim("world_test.Tally", sim.shard_of(key),
                                               member.member_id());
        sim.world.run_for(janus::seconds(15));
        CHECK(sim.count(Member::left) == (key == 1 ? 1U : 0U));
    }
}

TEST_CASE("nodes that each lack another worker stay ready, and serve all grains", "[cluster]")
{
    ShardedCluster sim;
    for (std::size_t node = 0; node < 3; ++node) {
        sim.shards().cut(node, node, janus::minutes(5), StoreReach::refused);
    }
    sim.world.run_for(janus::seconds(25));
    CHECK((sim.is_ready(0) && sim.is_ready(1) && sim.is_ready(2)));
    for (std::int64_t key = 2; key < 30; ++key) {
        REQUIRE(sim.ask(key, 1, static_cast<std::size_t>(key % 3)) == "1");
    }
    CHECK(sim.finish() == "");
}

TEST_CASE("the simulator finds a node that hides what it cannot reach", "[cluster]")
{
    ShardedCluster sim(janus::detail::bugs::ignores_failed_proof);
    if (GENERATE(true, false)) {
        sim.start_without_workers(StoreReach::refused);
        sim.move(1, "node-4");
        sim.world.run_for(janus::seconds(2));
        CHECK(sim.world.violation().ends_with("but was given one of its grains"));
    } else {
        sim.shards().cut(1, sim.worker_of(1), janus::minutes(5), StoreReach::refused);
        sim.world.run_for(janus::seconds(45));
        CHECK(sim.world.violation().starts_with("node-2 cannot reach shard"));
    }
}

TEST_CASE("a dead worker does not prolong the failover of the coordinator", "[cluster]")
{
    ShardedCluster sim;
    std::size_t const dead = (sim.worker_of(1) + 1) % 3;
    sim.shards().cut(ModelShards::all_nodes, dead, janus::seconds(60), StoreReach::ignored);
    sim.fail_over_after(janus::milliseconds(100));
    sim.world.run_for(janus::seconds(4));
    std::int64_t const start = sim.now();
    CHECK(sim.write());
    CHECK(sim.now() - start < 1'000);
    CHECK(sim.finish() == "");
}

TEST_CASE("the row of a session is in the shard of its grain", "[cluster]")
{
    ShardedCluster sim;
    for (std::int64_t key = 0; key < 50; ++key) {
        std::string const row = "a.Pair[i64, i64] " + *janus::detail::encode_key(std::tuple{key});
        CHECK(sim.shards().part_of({"@session", row}) == sim.shard_of(key));
    }
    std::string const no_key = *janus::detail::encode_key(std::tuple{});
    CHECK(sim.shards().part_of({"@session", "a.Only " + no_key}) ==
          sim.shards().part_of({"a.Only", no_key}));
    CHECK(sim.finish() == "");
}

TEST_CASE("a shard that moves fails no call, and then depends on its new worker", "[cluster]")
{
    ShardedCluster sim;
    std::size_t const former = sim.worker_of(1);
    std::int64_t const start = sim.now();
    REQUIRE(sim.shards().try_move(sim.shard_of(1), (former + 1) % 3, janus::seconds(1)));
    CHECK(sim.write());
    CHECK(sim.now() - start >= 1'000);
    sim.shards().cut(ModelShards::all_nodes, former, janus::seconds(60), StoreReach::refused);
    CHECK(sim.write());
    CHECK(sim.finish() == "");
}

TEST_CASE("only a cluster of at least 64 nodes divides the reminder scan", "[cluster]")
{
    using Ids = std::vector<janus::detail::NodeId>;
    janus::detail::MembershipView view;
    auto const grow_to = [&view](std::size_t size) {
        while (view.members.size() < size) {
            Member& member = view.members.emplace_back();
            member.id = view.members.size();
            member.status = Member::active;
            member.program.types.push({janus::String("Cart"), 1});
        }
    };
    grow_to(63);
    CHECK(choose_scanners(view, "Cart") == Ids{1});
    grow_to(100);
    view.members[1].is_draining = true;
    CHECK(choose_scanners(view, "Cart") == Ids{1, 3, 4});
    CHECK(choose_scanners(view, "Cart", {1}) == Ids{3, 4, 5});
    view.members[70].program.types = {{janus::String("Cart"), 2}};
    CHECK(choose_scanners(view, "Cart") == Ids{71});
    CHECK(choose_scanners(view, "Unknown").empty());
}

} // namespace world_test
