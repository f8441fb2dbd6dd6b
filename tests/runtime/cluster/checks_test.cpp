// Tests the invariant checks that the simulator applies to every program. Each check must find a
// bug that was planted for it.

#include <catch2.hpp>

#include <janus/supervisor.hpp>

#include "commit/grain_bugs.hpp"
#include "peer/cluster_bugs.hpp"
#include "sample_grains.hpp"

namespace world_test {

struct Harbour : janus::Supervisor {
    janus::Strategy strategy() const override { return janus::Strategy::one_for_all; }
    janus::List<janus::ChildSpec> children() const override
    {
        return {janus::child<Port>("east"), janus::child<Port>("west")};
    }
};

// A slow grain with a small mailbox.
struct Bottleneck {
    explicit Bottleneck(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
            auto sleeping = janus::sleep(janus::milliseconds(200));
            co_await sleeping;
        }
    }
    template <class Archive> void serialize(Archive&, unsigned) {}
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Harbour> {
    static constexpr std::string_view name = "world_test.Harbour";
};

template <> struct janus::actor_traits<world_test::Bottleneck> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr janus::MailboxOptions mailbox{.capacity = 4};
    static constexpr std::string_view name = "world_test.Bottleneck";
};

namespace world_test {

namespace {

namespace bugs = janus::detail::bugs;
using janus::detail::PlantedBug;
using Planted = std::optional<PlantedBug>;

// Requires that some seed reports the planted `bug` with the text `complaint`, and passes without
// the bug. The text proves that the intended check found the bug, and not the scenario or another
// check.
void must_find(PlantedBug bug, std::string const& complaint,
               std::function<std::string(std::uint64_t, Planted)> const& scenario)
{
    if (!janus::detail::has_planted_bugs) {
        WARN("skipped: this build has no planted bugs");
        return;
    }
    CAPTURE(complaint);
    std::uint64_t seed = 1;
    while (scenario(seed, bug).find(complaint) == std::string::npos) {
        REQUIRE(++seed <= 200);
    }
    CAPTURE(seed);
    CHECK(scenario(seed, {}) == "");
}

} // namespace

// Sanitizer builds skip this test, because it would take a minute and find nothing more.
#if !JANUS_SANITIZED
TEST_CASE("planted bugs of grains are found without the help of the program", "[cluster]")
{
    auto const workload = [](std::uint64_t seed, Planted bug) { return run_workload(seed, bug); };
    must_find(bugs::sends_before_commit, "before its state was stored", workload);
    must_find(bugs::drops_failed_write, "is lost although", workload);
    must_find(bugs::delivers_twice, "has arrived twice", workload);
    must_find(bugs::stalls_migration, "its messages wait too long", workload);
    must_find(bugs::reminds_early, "has come early", workload);
}

TEST_CASE("the workload finds the planted bugs of a node's life cycle", "[cluster]")
{
    auto const workload = [](std::uint64_t seed, Planted bug) { return run_workload(seed, bug); };
    must_find(bugs::is_ready_while_starting, "is ready before its port is open", workload);
    must_find(bugs::places_on_starting_node, "before `main` has set a variable", workload);
    must_find(bugs::ends_main_before_drain, "finds the child of `main` gone", workload);
}
#endif

// The workload finds the next three bugs too, but needs dozens of seeds for each.
TEST_CASE("the checks detect a reply from a superseded activation", "[cluster]")
{
    must_find(bugs::replies_without_lease, "a later activation has started",
              [](std::uint64_t seed, Planted bug) {
                  Grains sim(seed, 3, "none", bug);
                  REQUIRE(sim.move(1, "node-2") == "");
                  REQUIRE(sim.ask(1, 1) == "1");
                  for (std::size_t const other : {0U, 2U}) {
                      sim.world.cut(1, other);
                      sim.world.cut(other, 1);
                  }
                  sim.world.store().cut(1);
                  sim.pass(janus::seconds(6));
                  REQUIRE(sim.ask(1, 2) == "2");
                  sim.world.node(1).grain<Tally>(1).send(PortMsg::Count{0, {}});
                  sim.pass(janus::seconds(2));
                  return sim.finish();
              });
}

TEST_CASE("the checks detect a lost message that fires no monitor", "[cluster]")
{
    must_find(bugs::hides_lost_message, "a monitor has not fired", [](auto seed, Planted bug) {
        std::vector<std::string> notes;
        Grains sim(seed, 3, "none", bug);
        REQUIRE(sim.move(1, "node-2") == "");
        REQUIRE(sim.ask(1, 1, 2) == "1");
        REQUIRE(sim.move(2, "node-1") == "");
        REQUIRE(sim.ask(2, 1) == "1"); // only a node that has had grains drops its sends
        for (std::size_t const other : {1U, 2U}) {
            sim.world.cut(0, other);
            sim.world.cut(other, 0);
        }
        sim.world.store().cut(0);
        auto const grain = sim.world.node(0).grain<Tally>(3);
        sim.world.node(0).spawn<Port>(&notes).send(PortMsg::Meet{grain, {}});
        sim.pass(janus::seconds(1));
        sim.flood(3, 0, 1, 0);
        sim.pass(janus::seconds(10));
        sim.world.heal();
        sim.pass(janus::seconds(20));
        CHECK((bug || notes == std::vector<std::string>{"down error(message_lost)"}));
        return sim.finish();
    });
}

TEST_CASE("the checks detect a migration that ignores a message in flight", "[cluster]")
{
    must_find(bugs::leaves_early, "was overtaken", [](std::uint64_t seed, Planted bug) {
        Grains sim(seed, 3, "none", bug);
        REQUIRE(sim.move(1, "node-2") == "");
        REQUIRE(sim.ask(1, 1, 2) == "1");
        sim.world.cut(2, 1, janus::seconds(4));
        sim.flood(1, 2, 1, 0);
        sim.pass(janus::milliseconds(10));
        sim.move(1, "node-1");
        sim.flood(1, 2, 1, 0);
        sim.pass(janus::seconds(8));
        return sim.finish();
    });
}

TEST_CASE("the checks detect a node that keeps its grains after a lossy failover", "[cluster]")
{
    must_find(bugs::keeps_outdated_grains, "has kept its grains",
              [](std::uint64_t seed, Planted bug) {
                  Grains sim(seed, 2, "none", bug);
                  REQUIRE(sim.ask(1, 1) == "1");
                  sim.pass(janus::seconds(2));
                  auto const fail_over = sim.world.store().copy_to_standby();
                  REQUIRE(sim.ask(1, 2) == "2");
                  fail_over();
                  sim.pass(janus::seconds(5));
                  sim.ask(1, 3); // conflicts if the second write is missing, which reloads the row
                  sim.ask(1, 4);
                  return sim.finish();
              });
}

TEST_CASE("the checks detect a reminder that is lost with its node", "[cluster]")
{
    must_find(bugs::forgets_reminder, "is not reminded", [](std::uint64_t seed, Planted bug) {
        Grains sim(seed, 3, "none", bug);
        REQUIRE(sim.move(1, "node-2") == "");
        sim.ask(1, Tally::set_reminder);
        sim.world.crash(1);
        sim.pass(janus::seconds(30));
        return sim.finish();
    });
}

TEST_CASE("the checks detect a node that ignores a full mailbox", "[cluster]")
{
    must_find(bugs::hides_full_mailbox, "full mailbox", [](std::uint64_t seed, Planted bug) {
        Grains sim(seed, 2, "none", bug);
        auto const grain = sim.world.node(0).grain<Bottleneck>(1);
        auto const migrate = [] {
            return janus::cluster::migrate(janus::grain<Bottleneck>(1), "node-2");
        };
        REQUIRE(sim.world.node(0).run(migrate).is_ok());
        for (int i = 0; i < 100; ++i) {
            grain.send(PortMsg::Count{i, {}});
            sim.pass(janus::milliseconds(100));
        }
        return sim.finish();
    });
}

TEST_CASE("the checks detect an unreachable grain even if no node has called it", "[cluster]")
{
    must_find(bugs::ignores_pending_subscriber, "does not answer",
              [](std::uint64_t seed, Planted bug) {
                  Grains sim(seed, 2, "none", bug);
                  sim.ask(1, 1);
                  return sim.finish();
              });
}

TEST_CASE("a grain that is busy for long breaks no invariant", "[cluster]")
{
    Grains sim(1, 3);
    sim.flood(1, 0, 1, 1);
    sim.pass(janus::seconds(1));
    sim.flood(1, 0, 3, 100'000);
    sim.pass(janus::seconds(20));
    CHECK(sim.finish() == "");
}

TEST_CASE("the checks detect a supervisor that violates its strategy, even on one node",
          "[cluster]")
{
    must_find(bugs::restarts_wrongly, "breaks its rules", [](std::uint64_t seed, Planted bug) {
        Cluster sim(seed, 1, "none", bug);
        sim.world.node(0).start<Harbour>().child<PortMsg>("east").kill();
        sim.pass(janus::seconds(1));
        return sim.finish();
    });
}

} // namespace world_test
