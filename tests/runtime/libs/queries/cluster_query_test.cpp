// Tests queries in simulated clusters.

#include <catch2.hpp>

#include <janus/detail/memory/memory_pool.hpp>

#include "../../tools/sim/sample_cluster.hpp"
#include "commit/grain_bugs.hpp"
#include "message/runtime.hpp"
#include "player.hpp"
#include "query_workload.hpp"
#include "store/view/columns.hpp"

namespace players {

using world_test::Cluster;
using world_test::run_queries;

TEST_CASE("a query sees every acknowledged write under all faults", "[query][cluster]")
{
    for (std::uint64_t seed = 1; seed <= (JANUS_SANITIZED ? 1 : 3); ++seed) {
        CAPTURE(seed);
        CHECK(run_queries(seed) == "");
    }
}

#if !JANUS_SANITIZED
TEST_CASE("a query that ignores an incomplete index is found", "[query][cluster]")
{
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    std::uint64_t seed = 1;
    while (run_queries(seed, janus::detail::bugs::ignores_incomplete_index)
               .find("misses an acknowledged write") == std::string::npos) {
        REQUIRE(++seed <= 20);
    }
    CAPTURE(seed);
    CHECK(run_queries(seed) == "");
}
#endif

TEST_CASE("a node without a lease answers no query, because it may miss a failover",
          "[query][cluster]")
{
    auto settings = Cluster::settings(3, "none");
    settings.types = program<1>();
    Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    auto const scores_on = [&](std::size_t node) {
        return sim.world.node(node).run([] { return find_players<1>(by_score); });
    };
    REQUIRE(sim.world.node(0).run([] { return tell_player<1>(1, 1); }));
    REQUIRE(scores_on(2) == "1=1");
    for (std::size_t const other : {0U, 1U}) {
        sim.world.cut(other, 2);
        sim.world.cut(2, other);
    }
    sim.world.run_for(janus::seconds(6));
    CHECK(scores_on(0) == "1=1");
    CHECK(scores_on(2) == "StorageFailed");
}

janus::Behaviour count_outcome(std::map<std::string, int>& outcomes)
{
    auto finding = find_players<1>(by_score);
    std::string const outcome = co_await finding;
    ++outcomes[outcome];
}

TEST_CASE("queries beyond the store's capacity are refused, and the others succeed", "[query]")
{
    int const per_second = GENERATE(70, 500);
    std::map<std::string, int> outcomes[3];
    auto settings = Cluster::settings(1, "none");
    settings.types = program<1>();
    settings.always_models_store = true;
    Cluster sim(1, settings);
    REQUIRE(sim.world.node(0).run([] { return tell_player<1>(1, 1); }));
    sim.world.store().service_times = {.per_read = janus::milliseconds(20)};
    auto const offer = [&](int rate, int seconds, std::map<std::string, int>& into) {
        for (int tick = 0; tick < seconds * 10; ++tick) {
            for (int i = 0; i < rate / 10; ++i) {
                janus::detail::start_function(sim.world.node(0).runtime(), count_outcome(into),
                                              true);
            }
            sim.world.run_for(janus::milliseconds(100));
        }
    };
    offer(per_second, 15, outcomes[0]);
    offer(per_second, 10, outcomes[1]);
    offer(30, 2, outcomes[0]);
    offer(30, 3, outcomes[2]);
    sim.world.run_for(janus::seconds(5));
    CHECK(outcomes[1]["1=1"] >= 450);
    CHECK(outcomes[1]["1=1"] + outcomes[1]["Overloaded"] == per_second * 10);
    CHECK(outcomes[2]["1=1"] == 90);
}

TEST_CASE("a query after an asynchronous failover shows what the standby has", "[query][cluster]")
{
    auto settings = Cluster::settings(3, "none");
    settings.types = program<1>();
    settings.replication = janus::detail::Replication::asynchronous;
    Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    auto const write_all = [&](std::int64_t score) {
        for (std::int64_t key = 0; key < 6; ++key) {
            auto const node = static_cast<std::size_t>(key % 3);
            REQUIRE(sim.world.node(node).run([=] { return tell_player<1>(key, score); }));
        }
    };
    write_all(1);
    auto const fail_over = sim.world.store().copy_to_standby();
    write_all(2);
    // The other two nodes follow meanwhile, but do not yet declare this one dead.
    sim.world.freeze(2, janus::seconds(2));
    fail_over();
    CHECK(sim.world.node(0).run([] { return find_players<1>(by_score); }) ==
          "0=1 1=1 2=1 3=1 4=1 5=1");
    CHECK(sim.finish() == "");
}

TEST_CASE("an idle backfill repairs a row in time for a query on any node", "[query][cluster]")
{
    auto settings = Cluster::settings(2, "none");
    settings.types = program<1>();
    Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    REQUIRE(sim.world.node(0).run([] { return tell_player<1>(1, 10); }));
    for (std::size_t const node : {0U, 1U}) {
        sim.world.run_for(janus::seconds(20));
        for (auto& [key, row] : sim.world.store().rows()) {
            row.columns = {}; // as `janusc state set` does
        }
        CHECK(sim.world.node(node).run([] { return find_players<1>(by_score); }) == "1=10");
    }
    CHECK(sim.finish() == "");
}

TEST_CASE("the passes of a backfill add no cells to their node", "[query][cluster]")
{
    auto settings = Cluster::settings(2, "none");
    settings.types = program<1>();
    Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    REQUIRE(sim.world.node(0).run([] { return tell_player<1>(1, 10); }));
    auto const cells_after_ten_passes = [&] {
        for (int pass = 0; pass < 10; ++pass) {
            for (auto& [key, row] : sim.world.store().rows()) {
                row.columns = {};
            }
            sim.world.run_for(janus::seconds(2));
        }
        int count = 0;
        for (std::size_t const node : {0U, 1U}) {
            sim.world.node(node).runtime().for_each_cell([&](auto&) { ++count; });
        }
        return count;
    };
    int const before = cells_after_ten_passes();
    CHECK(cells_after_ten_passes() < before + 5);
    CHECK(sim.finish() == "");
}

TEST_CASE("an index is not ready until the old version has left", "[query][cluster]")
{
    auto settings = Cluster::settings(2, "none");
    settings.types = program<1>();
    Cluster sim(1, settings);
    std::size_t const newer = sim.world.start_another({}, program<2>());
    REQUIRE(sim.world.run_until_stable());
    for (std::int64_t key = 1; key <= 4; ++key) {
        REQUIRE(sim.world.node(0).run([=] { return tell_player<1>(key, key); }));
    }
    auto const find = [&](std::size_t column) {
        return sim.world.node(newer).run([=] { return find_players<2>(column); });
    };
    CHECK(find(by_twice) == "NotReady");
    CHECK(find(by_score) == "1=1 2=2 3=3 4=4"); // with the new column, computed from the states
    sim.world.drain(0);
    sim.world.drain(1);
    REQUIRE(sim.world.run_until_stable());
    CHECK(find(by_twice) == "1=1 2=2 3=3 4=4");
    sim.world.store().cut(janus::detail::ModelStore::all_nodes);
    CHECK(find(by_twice) == "StorageFailed");
    CHECK(sim.finish() == "");
}

TEST_CASE("a unique index exists exactly while some member has it", "[query][cluster]")
{
    auto settings = Cluster::settings(2, "none");
    settings.types = program<1>();
    Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    REQUIRE(sim.world.node(1).run([] { return tell_player<1>(1, 10); }));
    // The backfill can give the same score to a second row only while there is no unique index.
    auto const is_enforced = [&] {
        sim.world.run_for(janus::seconds(3));
        auto& rows = sim.world.store().rows();
        auto const key_of = [](std::int64_t id) {
            return janus::StoreKey{"game.Player", janus::detail::encoded_key(
                                                      janus::detail::encode_key(std::tuple(id)))};
        };
        (rows[key_of(2)] = rows.at(key_of(1))).columns = {};
        sim.world.run_for(janus::seconds(3));
        bool const has_failed = janus::detail::has_failed_backfill(
            janus::actor_traits<Player<1>>::view, rows.at(key_of(2)).columns);
        rows.erase(key_of(2));
        return has_failed;
    };
    CHECK_FALSE(is_enforced());
    std::size_t const newer = sim.world.start_another({}, program<5>());
    REQUIRE(sim.world.run_until_stable());
    CHECK(is_enforced());
    sim.world.drain(newer);
    REQUIRE(sim.world.run_until_stable());
    CHECK_FALSE(is_enforced());

    // Each of the two old members in turn becomes the one that maintains the schema.
    sim.world.start_another({}, program<5>());
    for (std::size_t const older : {0U, 1U}) {
        REQUIRE(sim.world.run_until_stable());
        CHECK(is_enforced());
        sim.world.drain(older);
    }
}

} // namespace players
