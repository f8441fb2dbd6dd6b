// Tests replicated sessions in simulated clusters: what they survive, and what happens when they
// cannot. tests/system/net/marked_fields.js checks on real nodes where their bytes go.

#include <catch2.hpp>

#include <janus/grain.hpp>

#include "commit/grain_session.hpp"
#include "peer/cluster_bugs.hpp"
#include "roles/cluster_member.hpp"
#include "session/sessions.hpp"
#include "session_workload.hpp"

namespace world_test {

namespace {

namespace bugs = janus::detail::bugs;
using Nodes = std::vector<std::size_t>;

// A cluster in which one basket lives on `node-2` and has counted to 1. The first node only calls.
struct OneBasket : Baskets {
    OneBasket(std::uint64_t seed, std::size_t nodes, std::int64_t its_key = 1)
        : Baskets(seed, nodes), key(its_key)
    {
        for (std::size_t const node : world.living()) {
            world.node(node).runtime().metrics.enable({});
        }
        move_to(1);
        REQUIRE(ask(key, add) == "1");
    }

    void move_to(std::size_t node)
    {
        janus::String const name(World::name_of(node));
        REQUIRE(
            world.node(0).run([&] { return janus::cluster::migrate(basket(key), name); }).is_ok());
    }
    std::size_t backup(std::size_t primary = 1)
    {
        Nodes nodes = holders(key);
        std::erase(nodes, primary);
        REQUIRE(nodes.size() == 1);
        return nodes[0];
    }
    // Returns a node that has no copy.
    std::size_t bystander()
    {
        Nodes const busy = holders(key);
        Nodes const all = world.living();
        return *std::ranges::find_if(all,
                                     [&](auto one) { return std::ranges::count(busy, one) == 0; });
    }
    bool reports(std::size_t node, std::string const& sample)
    {
        return world.node(node).runtime().metrics.text().find(sample + "\n") != std::string::npos;
    }
    void wait_seconds(std::int64_t count) { world.run_for(janus::seconds(count)); }

    std::int64_t const key;
};

} // namespace

TEST_CASE("a tool's edit of a row keeps the session that its last write has committed", "[cluster]")
{
    using namespace janus::detail;
    janus::StateWriter writer;
    writer.write_field(PreparedSession::tag,
                       PreparedSession{7, janus::Bytes(std::string_view("prepared"))});
    std::string const found = writer.take();
    for (std::uint64_t const random : {std::uint64_t{0}, ~std::uint64_t{0}}) {
        CHECK(write_id_of_edit(7, random) != 7);
        CHECK(TwoPhaseReplica({}, found, write_id_of_edit(7, random)).committed() == "prepared");
        CHECK(TwoPhaseReplica({}, found, write_id_of_edit(6, random)).committed().empty());
    }
}

TEST_CASE("a session survives a crash of its handler, a migration and a drain", "[cluster]")
{
    for (std::int64_t const key : {0, 1}) {
        OneBasket sim(1, 3, key);
        CHECK(sim.ask(key, sim.add_and_crash) == "ActorCrashed");
        CHECK(sim.ask(key, sim.add_and_store) == "2");
        sim.move_to(2);
        CHECK(sim.ask(key, sim.add) == "3");
        sim.move_to(1);
        CHECK(sim.ask(key, sim.add) == "4");
        sim.world.drain(1);
        CHECK(sim.ask(key, sim.add) == "5");
        REQUIRE(sim.world.run_until_stable());
        CHECK(sim.holders(key) == Nodes{0, 2});
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("sessions survive a failover after which all nodes rejoin", "[cluster]")
{
    constexpr std::int64_t sessions = 12;
    for (std::uint64_t const seed : {1U, 2U, 3U}) {
        Baskets sim(seed, 3);
        for (std::int64_t key = 0; key < sessions; ++key) {
            REQUIRE(sim.ask(key, sim.add) == "1");
        }
        auto const fail_over = sim.world.store().copy_to_standby();
        for (std::int64_t key = sessions; key < 2 * sessions; ++key) {
            sim.ask(key, sim.read); // the standby lacks these claims
        }
        fail_over();
        for (std::int64_t step = 0; step < 200; ++step) {
            sim.ask(step % sessions, sim.read);
            sim.world.run_for(janus::milliseconds(20));
        }
        REQUIRE(sim.world.run_until_stable());
        CHECK(sim.log.has("is declared dead by rejoining"));
        for (std::int64_t key = 0; key < sessions; ++key) {
            CHECK(sim.ask(key, sim.read) == "1");
        }
    }
}

TEST_CASE("a session survives a failover that loses the rows of its copies", "[cluster]")
{
    for (std::uint64_t const seed : {1U, 2U, 3U}) {
        Baskets sim(seed, 3);
        for (std::int64_t key = 0; key < 9; ++key) {
            REQUIRE(sim.ask(key, sim.add) == "1");
        }
        auto const fail_over = sim.world.store().copy_to_standby();
        // The standby knows former copies of the first sessions, and nothing of the last three.
        for (std::int64_t key = 0; key < 12; ++key) {
            for (std::int64_t move = 0; move < key % 4; ++move) {
                janus::String const node(World::name_of(static_cast<std::size_t>(key + move) % 3));
                REQUIRE(sim.world.node(0).run(
                    [&] { return janus::cluster::migrate(sim.basket(key), node); }));
                sim.ask(key, sim.read);
            }
            sim.ask(key, sim.add);
        }
        fail_over();
        sim.world.run_for(janus::seconds(3));
        REQUIRE(sim.world.run_until_stable());
        for (std::int64_t key = 0; key < 12; ++key) {
            CAPTURE(seed, key);
            CHECK(sim.ask(key, sim.read) == (key < 9 ? "2" : "1"));
        }
        sim.world.run_for(janus::seconds(10));
        for (std::int64_t key = 0; key < 12; ++key) {
            CHECK(sim.holders(key).size() == 2);
        }
    }
}

TEST_CASE("a session survives the evacuation of both of its holders", "[cluster]")
{
    World::Settings sharded = Cluster::settings(3, "none");
    sharded.replication = janus::detail::Replication::synchronous;
    sharded.is_sharded = true;
    Baskets sim(1, sharded);
    REQUIRE(sim.ask(1, sim.add) == "1");
    Nodes const holders = sim.holders(1);
    REQUIRE(holders.size() == 2);
    std::size_t const third = 3 - holders[0] - holders[1];
    for (std::size_t const node : holders) {
        for (std::size_t worker = 0; worker < janus::detail::ModelShards::workers; ++worker) {
            sim.world.store().shards().cut(node, worker, janus::minutes(1),
                                           janus::detail::StoreReach::refused);
        }
    }
    // Each holder is held up as soon as it has left, so that the takeover finds neither of them.
    std::set<std::string> frozen;
    for (int step = 0; frozen.size() < 2; ++step) {
        REQUIRE(step < 300'000);
        sim.world.run_for(janus::microseconds(100));
        for (janus::detail::Member const& member : sim.world.store().membership().members) {
            if (member.has_evacuated() && frozen.insert(member.name.to_std()).second) {
                bool const is_first = member.name.view() == World::name_of(holders[0]);
                sim.world.freeze(holders[is_first ? 0 : 1], janus::seconds(3));
            }
        }
    }
    CHECK(sim.ask(1, sim.add, third) == "2");
}

TEST_CASE("a session that is not used regains its second copy after each loss", "[cluster]")
{
    OneBasket sim(2, 5);
    sim.world.crash(1, true);
    for (int loss = 1; loss <= 3; ++loss) {
        sim.wait_seconds(10);
        Nodes const holders = sim.holders(1);
        REQUIRE(holders.size() == 2);
        if (loss < 3) {
            sim.world.crash(holders.back());
        }
    }
    CHECK(sim.ask(1, sim.add) == "2");
    CHECK(sim.finish() == "");
}

TEST_CASE("a session counts as a single copy from the death of its primary until it is repaired",
          "[cluster]")
{
    OneBasket sim(14, 3);
    std::size_t const backup = sim.backup();
    sim.world.crash(1);
    while (sim.world.store().membership().count(janus::detail::Member::dead) == 0) {
        sim.world.run_for(janus::microseconds(100));
    }
    for (int step = 0; !sim.reports(backup, "janus_sessions_single_copy 1"); ++step) {
        REQUIRE((step < 20'000 && sim.holders(1).size() == 1));
        sim.world.run_for(janus::microseconds(100));
    }
    sim.wait_seconds(2);
    CHECK(sim.holders(1).size() == 2);
    CHECK(sim.reports(backup, "janus_sessions_single_copy 0"));
}

TEST_CASE("a scan that takes several turns repairs every session", "[cluster]")
{
    constexpr std::int64_t grains = 450;
    OneBasket sim(15, 3);
    sim.world.node(0).run([] {
        for (std::int64_t number = 1; number < grains; ++number) {
            Baskets::basket(2 * number + 1).send(PortMsg::Count{Baskets::add, {}});
        }
    });
    sim.wait_seconds(2);
    sim.world.crash(1);
    sim.wait_seconds(8);
    for (std::int64_t number = 0; number < grains; ++number) {
        REQUIRE(sim.holders(2 * number + 1) == Nodes{0, 2});
    }
    CHECK(sim.reports(0, "janus_sessions_single_copy 0"));
    CHECK(sim.finish() == "");
}

TEST_CASE("a draining node leaves only after the sessions of inactive grains have two other copies",
          "[cluster]")
{
    for (bool const drains_primary : {true, false}) {
        OneBasket sim(3, 3);
        sim.world.node(1).run(
            [] { janus::detail::deactivate_grain(Baskets::basket(1).address()); });
        sim.wait_seconds(70); // the row is no longer retained, so the drain has no grain to migrate
        std::size_t const leaving = drains_primary ? 1 : sim.backup();
        sim.world.drain(leaving);
        while (sim.world.store().membership().count(janus::detail::Member::left) == 0) {
            sim.world.run_for(janus::milliseconds(1));
        }
        Nodes const holders = sim.holders(1);
        CHECK((holders.size() == 2 && std::ranges::count(holders, leaving) == 0));
        CHECK(sim.ask(1, sim.add, holders[0]) == "2");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a session's backup is in another zone if there is one", "[cluster]")
{
    OneBasket sim(1, 4);
    std::size_t const distant = sim.world.start_another({}, nullptr, "other");
    REQUIRE(sim.world.run_until_stable());
    for (std::int64_t key = 2; key < 10; ++key) {
        REQUIRE(sim.ask(key, sim.add) == "1");
        CHECK(std::ranges::count(sim.holders(key), distant) == 1);
    }
}

TEST_CASE("a reply waits for a slow backup, which is kept", "[cluster]")
{
    OneBasket sim(4, 4);
    std::size_t const backup = sim.backup();
    sim.world.freeze(backup, janus::seconds(1));
    std::int64_t const begun = sim.clock.boot_nanoseconds();
    CHECK(sim.ask(1, sim.add, 1) == "2");
    CHECK(sim.clock.boot_nanoseconds() - begun >= janus::seconds(1).nanoseconds());
    CHECK(sim.backup() == backup);
    CHECK(sim.finish() == "");
}

TEST_CASE("a change succeeds with a new backup if the backup dies during the copy", "[cluster]")
{
    for (std::int64_t step = 0; step < 8; ++step) {
        OneBasket sim(5, 5);
        std::size_t const first = sim.backup();
        sim.world.after(janus::microseconds(step * 200), [&] { sim.world.crash(first); });
        // The replacement dies too, as soon as it has received its copy.
        bool has_killed = false;
        std::function<void()> kill_replacement = [&] {
            Nodes others = sim.holders(1);
            std::erase_if(others, [&](auto node) { return node == 1 || node == first; });
            if (others.empty()) {
                return sim.world.after(janus::microseconds(100), kill_replacement);
            }
            sim.world.crash(others[0], step % 2 == 0);
            has_killed = true;
        };
        kill_replacement();
        CHECK(sim.ask(1, sim.add, 1) == "2");
        sim.wait_seconds(10);
        REQUIRE(has_killed);
        sim.world.crash(1);
        sim.wait_seconds(20);
        CHECK(sim.ask(1, sim.read, sim.world.living().front()) == "2");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a change that a dead backup has missed has two copies when its reply leaves",
          "[cluster]")
{
    OneBasket sim(5, 5);
    sim.world.crash(sim.backup(), true);
    REQUIRE(sim.ask(1, sim.add, 1) == "2");
    sim.world.crash(1, true);
    sim.wait_seconds(20);
    CHECK(sim.ask(1, sim.read, sim.world.living().front()) == "2");
    CHECK(sim.finish() == "");
}

TEST_CASE("a session that has lost both copies starts from its defaults, and is reported",
          "[cluster]")
{
    OneBasket sim(6, 5);
    std::size_t const caller = sim.bystander();
    sim.world.crash(sim.backup(), true);
    sim.world.crash(1, true);
    sim.wait_seconds(6);
    CHECK(sim.ask(1, sim.read, caller) == "0");
    CHECK(sim.log.has("a session of shop.Basket starts from its defaults"));
    CHECK(std::ranges::count_if(sim.world.living(), [&](auto node) {
              return sim.reports(node, "janus_sessions_lost_total{reason=\"copies_lost\"} 1");
          }) == 1);
    CHECK(sim.finish() == "");
}

TEST_CASE("a session survives if both of its nodes are evicted and rejoin", "[cluster]")
{
    OneBasket sim(7, 5);
    std::size_t const caller = sim.bystander();
    sim.world.freeze(sim.backup(), janus::seconds(9));
    sim.world.freeze(1, janus::seconds(9));
    sim.wait_seconds(7);
    REQUIRE(sim.world.store().membership().count(janus::detail::Member::dead) == 2);
    CHECK(sim.ask(1, sim.add, caller) == "2");
    CHECK(sim.finish() == "");
}

TEST_CASE("the only node of a cluster keeps a single copy until another node joins", "[cluster]")
{
    OneBasket sim(8, 2);
    sim.world.crash(0);
    CHECK(sim.ask(1, sim.add, 1) == "2");
    sim.wait_seconds(2);
    CHECK(sim.holders(1) == Nodes{1});
    CHECK(sim.reports(1, "janus_sessions_single_copy 1"));
    std::size_t const joined = sim.world.start_another();
    sim.wait_seconds(5);
    CHECK(sim.reports(1, "janus_sessions_single_copy 0"));
    sim.world.crash(1);
    sim.wait_seconds(5);
    CHECK(sim.ask(1, sim.add, joined) == "3");
    CHECK(sim.finish() == "");
}

TEST_CASE("a session changes while the store is away", "[cluster]")
{
    OneBasket sim(9, 3);
    sim.world.store().cut(janus::detail::ModelStore::all_nodes);
    sim.wait_seconds(3);
    CHECK(sim.ask(1, sim.add) == "2");
    CHECK(sim.finish() == "");
}

TEST_CASE("a session ends half an hour after its grain was deactivated", "[cluster]")
{
    for (std::size_t const nodes : {1U, 2U}) {
        World::Settings settings = Cluster::settings(nodes, "none");
        settings.limits.milliseconds = 100'000'000;
        Baskets sim(10, settings);
        auto const count_after = [&](std::int64_t minutes) {
            sim.world.node(0).run(
                [] { janus::detail::deactivate_grain(Baskets::basket(1).address()); });
            sim.pass(janus::minutes(minutes));
            if (minutes > 30) { // an expired session occupies no memory
                std::size_t cells = 0;
                janus::detail::host_of(sim.world.node(0).runtime()).for_each_cell([&](auto&) {
                    ++cells;
                });
                CHECK(cells == 0);
            }
            return sim.ask(1, sim.read);
        };
        REQUIRE(sim.ask(1, sim.add) == "1");
        CHECK(count_after(29) == "1");
        CHECK(count_after(31) == "0");
        CHECK(!sim.log.has("starts from its defaults"));
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a crash after hibernation rolls a session back to its last turn", "[cluster]")
{
    constexpr std::int64_t grains = 2'100; // enough for memory pressure
    Baskets sim(12, 1);
    sim.world.node(0).run([] {
        for (std::int64_t key = 0; key < grains; ++key) {
            Baskets::basket(key).send(PortMsg::Count{Baskets::add, {}});
        }
    });
    sim.pass(janus::seconds(5));
    janus::detail::GrainHost& host = janus::detail::host_of(sim.world.node(0).runtime());
    REQUIRE(!host.hibernating().empty());
    auto const key =
        janus::decode<std::tuple<std::int64_t>>(host.name_of(host.hibernating()[0]).key);
    CHECK(sim.ask(std::get<0>(*key), sim.add_and_crash) == "ActorCrashed");
    CHECK(sim.ask(std::get<0>(*key), sim.add) == "2");
}

TEST_CASE("a session that cannot be read starts from its defaults, and is reported", "[cluster]")
{
    OneBasket sim(13, 3);
    REQUIRE(sim.ask(1, sim.change_type) == "2");
    sim.move_to(2);
    CHECK(sim.ask(1, sim.add) == "1");
    CHECK(sim.log.has("a session of shop.Basket cannot be read"));
    CHECK(sim.reports(2, "janus_sessions_lost_total{reason=\"unreadable\"} 1"));
    CHECK(sim.finish() == "");
}

TEST_CASE("a session keeps the fields of a newer version until it is erased", "[cluster]")
{
    OneBasket sim(16, 3);
    auto const has_new_field = [&] {
        auto const& copies = sim.world.member(2).sessions().service()->copies().all();
        return copies.begin()->second.at(0).bytes.view().find("newer") != std::string_view::npos;
    };
    REQUIRE(sim.ask(1, sim.add_new_field) == "2");
    sim.move_to(2);
    REQUIRE(sim.ask(1, sim.add) == "3");
    CHECK(has_new_field());
    REQUIRE(sim.ask(1, sim.erase) == "0");
    CHECK(!has_new_field());
}

TEST_CASE("a turn that makes a session too large is rolled back", "[cluster]")
{
    Baskets sim(11, 1);
    REQUIRE(sim.ask(1, sim.add) == "1");
    CHECK(sim.ask(1, sim.grow) == "StorageFailed");
    CHECK(sim.ask(1, sim.add) == "2");
    CHECK(sim.log.has("keep large values in stored fields"));
}

TEST_CASE("sessions keep their invariants under all faults", "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= (JANUS_SANITIZED ? 2 : 6); ++seed) {
        CAPTURE(seed);
        CHECK(run_sessions(seed) == "");
    }
}

#if !JANUS_SANITIZED
TEST_CASE("a draining node repeats a handover that the backup has missed", "[cluster]")
{
    CHECK(run_sessions(160) == "");
}

TEST_CASE("planted bugs of sessions are found", "[cluster]")
{
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    // Each first seed is known to find its bug, which saves the search.
    for (auto const& [bug, complaint, first_seed] :
         {std::tuple{bugs::replies_before_backup, "before both copies had its session", 1U},
          std::tuple{bugs::drops_session_copy_early, "a member should have a copy", 208U}}) {
        CAPTURE(complaint);
        std::uint64_t seed = first_seed;
        while (run_sessions(seed, bug).find(complaint) == std::string::npos) {
            REQUIRE(++seed < first_seed + 200);
        }
        CAPTURE(seed);
        CHECK(run_sessions(seed) == "");
    }
}
#endif

} // namespace world_test
