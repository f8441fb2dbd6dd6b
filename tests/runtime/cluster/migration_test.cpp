// Tests lookups, migrations and drains under slow handlers, silent nodes and store outages.
// tests/tools/driver/cluster.jan tests what a migration means for timers, monitors and links.

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "sample_grains.hpp"

namespace world_test {

using janus::detail::PlacementReason;

TEST_CASE("a grain with slow handlers leaves a draining node after one message", "[cluster]")
{
    Grains sim(1, 3);
    REQUIRE(sim.move(1, "node-2") == "");
    sim.flood(1, 0, 10, 1'500);
    sim.pass(janus::milliseconds(100));
    sim.world.drain(1);
    sim.pass(janus::seconds(3));
    CHECK(sim.count(Member::left) == 1);
    CHECK(sim.ask(1, 0) == "10");
    CHECK(sim.finish() == "");
}

TEST_CASE("a grain continues where it was if the target or a subscriber is silent", "[cluster]")
{
    for (bool const is_target : {true, false}) {
        CAPTURE(is_target);
        Grains sim(2, 4);
        REQUIRE(sim.move(1, "node-2") == "");
        REQUIRE(sim.ask(1, 1, 3) == "1");
        sim.world.cut(is_target ? 2 : 3, 1);
        sim.flood(1, 0, 5, 100);
        std::int64_t const started = sim.now();
        CHECK(sim.move(1, "node-3") == "busy");
        CHECK(sim.now() - started < 1'500);
        CHECK(sim.ask(1, 0) == "6");
        CHECK(sim.hosted(1) == 1);
        sim.world.heal();
        sim.pass(janus::seconds(3));
        CHECK(sim.move(1, "node-3") == "");
        CHECK(sim.finish() == "");
    }
}

TEST_CASE("a grain stays if the target dies before it has confirmed the mailbox", "[cluster]")
{
    Grains sim(2, 4);
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.ask(1, 1, 3) == "1");
    // The target has agreed when it dies, but a subscriber delays the transfer until after that.
    sim.world.cut(3, 1, janus::milliseconds(700));
    sim.world.after(janus::milliseconds(500), [&] { sim.world.crash(2, true); });
    sim.flood(1, 0, 5, 100);
    CHECK(sim.move(1, "node-3") != "");
    CHECK(sim.hosted(1) == 1);
    CHECK(sim.finish() == "");
}

TEST_CASE("a lookup outlasts a store outage, and keeps the sends", "[cluster]")
{
    Grains sim(3, 2);
    sim.world.store().cut(0);
    sim.world.store().cut(1);
    sim.flood(1, 0, 3, 0);
    sim.pass(janus::seconds(3));
    CHECK(sim.ask(1, 0) == "StorageFailed");
    CHECK(sim.ask(2, 0) == "StorageFailed");
    sim.world.heal();
    sim.pass(janus::seconds(2));
    CHECK(sim.ask(1, 0) == "3");
    CHECK(sim.finish() == "");
}

TEST_CASE("a monitor fires for an activation that ended before its node found the new host",
          "[cluster]")
{
    auto const notifications = [](std::optional<janus::detail::PlantedBug> bug) {
        std::vector<std::string> notes;
        Grains sim(4, 3, "none", bug);
        REQUIRE(sim.move(1, "node-2") == "");
        auto const grain = sim.world.node(0).grain<Tally>(1);
        sim.world.node(0).spawn<Port>(&notes).send(PortMsg::Meet{grain, {}});
        sim.pass(janus::seconds(1));
        sim.world.cut(0, 2);
        REQUIRE(sim.move(1, "node-3") == "");
        REQUIRE(sim.ask(1, 1, 2) == "1");
        janus::deactivate(sim.world.node(2).grain<Tally>(1));
        sim.pass(janus::milliseconds(500));
        REQUIRE(notes.empty());
        sim.world.heal();
        sim.pass(janus::seconds(5));
        return std::vector(notes);
    };
    CHECK(notifications({}) == std::vector<std::string>{"down normal"});
    CHECK(notifications(janus::detail::bugs::misses_end_of_activation).empty() ==
          janus::detail::has_planted_bugs);
}

namespace {

// Makes grain 1 on node-1 monitor grain 2. When grain 2 counts, it sends a message to grain 1 and
// stops.
void watch_second_grain(Grains& sim, std::vector<std::string>& notes)
{
    REQUIRE(sim.move(1, "node-1") == "");
    REQUIRE(sim.move(2, "node-2") == "");
    Tally::counted = [&notes](std::int64_t key, std::int64_t count) {
        auto const watched = janus::grain<Tally>(2);
        if (key == 2) {
            janus::grain<Tally>(1).send(PortMsg::Count{2, {}});
            watched.stop(janus::ExitReason{janus::ExitReason::error{"why"}});
        } else if (count == 1) {
            janus::monitor(watched, [&notes](janus::Pid, janus::ExitReason const& reason) {
                notes.push_back("down " + reason.to_text().to_std());
            });
        } else {
            notes.push_back("result");
        }
    };
    REQUIRE(sim.ask(1, 1) == "1");
    sim.pass(janus::seconds(1));
}

} // namespace

TEST_CASE("an end that a watching grain has missed follows the last message", "[cluster]")
{
    std::vector<std::string> notes;
    Grains sim(4, 3);
    watch_second_grain(sim, notes);
    sim.world.cut(0, 2);
    REQUIRE(sim.move(2, "node-3") == "");
    sim.flood(2, 2, 1, 0);
    sim.pass(janus::milliseconds(500));
    REQUIRE(notes.empty());
    sim.world.heal();
    sim.pass(janus::seconds(5));
    CHECK(notes == std::vector<std::string>{"result", "down error(why)"});
    CHECK(sim.finish() == "");
}

TEST_CASE("an end reaches a watching grain without a lookup of the watcher", "[cluster]")
{
    std::vector<std::string> notes;
    Grains sim(4, 3);
    watch_second_grain(sim, notes);
    REQUIRE(sim.ask(2, 0) == "0");
    // A lookup needs the store. The grain is active and unchanged, so it can end without the store.
    sim.world.store().cut(1, janus::seconds(2), janus::detail::StoreReach::ignored);
    sim.world.node(1).grain<Tally>(2).stop(janus::ExitReason{janus::ExitReason::error{"why"}});
    sim.pass(janus::milliseconds(500));
    CHECK(notes == std::vector<std::string>{"down error(why)"});
    sim.world.heal();
    CHECK(sim.finish() == "");
}

TEST_CASE("only activations and drains fall back to an unsuitable host", "[cluster]")
{
    Grains sim(5, 2);
    janus::detail::Placement& placement = sim.world.member(0).placement();
    janus::detail::GrainType const& type = janus::detail::grain_type<Tally>();
    janus::detail::MembershipView view = *placement.membership();
    std::erase_if(view.members,
                  [&](Member const& one) { return one.id == placement.lease.holder(); });
    janus::detail::NodeId const older = view.members.at(0).id;
    auto const choose = [&](PlacementReason reason) {
        return placement.chooser.choose(view, {type, 0, {2}, reason});
    };
    CHECK(choose(PlacementReason::activation) == older);
    CHECK(choose(PlacementReason::drain) == older);
    CHECK(choose(PlacementReason::rebalance) == 0);
    CHECK(choose(PlacementReason::requested) == 0);

    Member newer = view.members[0];
    newer.id = 100;
    newer.program.types = {{janus::String(type.name), 2}};
    view.members.push_back(newer);
    CHECK(choose(PlacementReason::activation) == older); // the newer member has proved nothing yet
    auto const reach = std::make_shared<janus::detail::ReachTable>(*placement.chooser.reach());
    reach->reports[newer.id] = {};
    placement.set_reach(reach);
    for (int i = 0; i < 10; ++i) {
        CHECK(choose(PlacementReason::activation) == newer.id);
        CHECK(choose(PlacementReason::drain) == newer.id);
    }
    placement.overdue.assign({newer.id});
    CHECK(choose(PlacementReason::activation) == older);
    CHECK(choose(PlacementReason::requested) == 0);
}

TEST_CASE("a host gives a newer row away before it activates the grain", "[cluster]")
{
    Grains sim(6, 2);
    REQUIRE(sim.move(1, "node-1") == "");
    REQUIRE(sim.ask(1, 1) == "1");
    janus::deactivate(sim.world.node(0).grain<Tally>(1));
    sim.pass(janus::seconds(200));
    REQUIRE(sim.hosted(0) == 0); // the cell is released, so the row will be read again
    sim.world.store().rows().begin()->second.revision = 2;
    janus::detail::Placement& placement = sim.world.member(0).placement();
    janus::detail::MembershipView view = *placement.membership();
    view.find(sim.world.peers(1).self())->program.types = {{janus::String("world_test.Tally"), 2}};
    placement.set_membership(view);
    CHECK(sim.ask(1, 0) == "1");
    CHECK((sim.hosted(0) == 0 && sim.hosted(1) == 1));
}

TEST_CASE("a requested migration does not wait for an activation that is refused", "[cluster]")
{
    using janus::detail::GrainControl;
    Grains sim(6, 2);
    REQUIRE(sim.move(1, "node-2") == "");
    janus::deactivate(sim.world.node(1).grain<Tally>(1));
    sim.pass(janus::seconds(1));
    REQUIRE(sim.hosted(1) == 1);
    janus::detail::GrainHost& host = sim.world.member(1).placement().host;
    auto const grain = sim.world.node(1).grain<Tally>(1).address();
    host.refuse_activations();
    host.tell(grain, {GrainControl::activate});
    host.tell(grain, {.kind = GrainControl::migrate, .node = sim.world.peers(0).self()});
    sim.pass(janus::seconds(1));
    CHECK(sim.hosted(1) == 0);
    CHECK(sim.world.store().rows().begin()->second.owner == sim.world.peers(0).self());
}

} // namespace world_test
