// Tests supervisors whose child is a grain on another node.

#include <catch2.hpp>

#include <janus/supervisor.hpp>

#include "sample_grains.hpp"

namespace world_test {

// A grain that needs a capability, and counts its activations and deactivations.
struct Lighthouse {
    explicit Lighthouse(std::int64_t) {}
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            co_await inbox.next();
        }
    }
    void on_activate() { ++activations; }
    void on_deactivate() { ++deactivations; }
    template <class Archive> void serialize(Archive&, unsigned) {}

    static inline int activations = 0;
    static inline int deactivations = 0;
};

struct Coast : janus::Supervisor {
    janus::List<janus::ChildSpec> children() const override;
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Lighthouse> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::array<std::string_view, 1> requires_capabilities{"lamp"};
    static constexpr std::int64_t idle_timeout_ms = 5'000;
    static constexpr std::string_view name = "world_test.Lighthouse";
};

template <> struct janus::actor_traits<world_test::Coast> {
    static constexpr std::string_view name = "world_test.Coast";
};

namespace world_test {

janus::List<janus::ChildSpec> Coast::children() const
{
    return {janus::child<Lighthouse>("light", std::int64_t{1})};
}

namespace {

// Starts two nodes that cannot host the lighthouse.
struct CoastCluster : Grains {
    CoastCluster() : Grains(1, without_lamp())
    {
        Lighthouse::activations = Lighthouse::deactivations = 0;
    }
    static World::Settings without_lamp()
    {
        World::Settings made = settings(2, "none");
        made.options.cluster.offers = {"abacus"};
        return made;
    }
};

} // namespace

TEST_CASE("a supervisor waits for a node that can host its grain", "[cluster][supervision]")
{
    CoastCluster sim;
    sim.world.after(janus::seconds(30), [&] { sim.world.start_another({"lamp"}); });
    janus::SupervisorRef const coast = sim.world.node(0).start<Coast>();
    REQUIRE(coast.is_alive());
    sim.pass(janus::seconds(3));
    REQUIRE(Lighthouse::activations == 1);

    sim.world.crash(2);
    sim.pass(janus::seconds(60));
    sim.world.start_another({"lamp"});
    sim.pass(janus::seconds(10));
    CHECK(Lighthouse::activations == 2);
    CHECK(coast.status()[0].restarts == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a grain stays active on any node, until its supervisor is gone",
          "[cluster][supervision]")
{
    CoastCluster sim;
    std::size_t const first_host = sim.world.start_another({"lamp"});
    REQUIRE(sim.world.run_until_stable());
    sim.world.node(1).start<Coast>();
    sim.pass(janus::seconds(20));
    CHECK(Lighthouse::deactivations == 0);

    sim.world.start_another({"lamp"});
    REQUIRE(sim.world.run_until_stable());
    sim.world.drain(first_host);
    sim.pass(janus::seconds(30));
    CHECK((Lighthouse::activations == 2 && Lighthouse::deactivations == 1));

    sim.world.crash(1);
    sim.pass(janus::seconds(60));
    CHECK((Lighthouse::activations == 2 && Lighthouse::deactivations == 2));
    CHECK(sim.finish() == "");
}

TEST_CASE("the crashes of a grain end no supervisor on any node", "[cluster][supervision]")
{
    CoastCluster sim;
    sim.world.start_another({"lamp"});
    REQUIRE(sim.world.run_until_stable());
    std::array const coasts{sim.world.node(0).start<Coast>(), sim.world.node(2).start<Coast>()};
    for (int i = 0; i < 7; ++i) {
        sim.pass(janus::seconds(2));
        sim.world.node(1).grain<Lighthouse>(1).kill();
    }
    sim.pass(janus::seconds(5));
    for (janus::SupervisorRef const& coast : coasts) {
        CHECK(coast.is_alive());
        CHECK(coast.status()[0].restarts == 7);
    }
    CHECK(Lighthouse::activations == 8);
    CHECK(sim.finish() == "");
}

TEST_CASE("stopping a supervised grain waits for its deactivation on another node",
          "[cluster][supervision]")
{
    bool const is_active = GENERATE(true, false);
    CoastCluster sim;
    sim.world.start_another({"lamp"});
    REQUIRE(sim.world.run_until_stable());
    janus::SupervisorRef const coast = sim.world.node(0).start<Coast>();
    sim.pass(janus::seconds(1));
    if (!is_active) {
        janus::deactivate(sim.world.node(0).grain<Lighthouse>(1));
        sim.pass(janus::milliseconds(500)); // the supervisor activates it again after a second
    }
    std::int64_t const begun = sim.now();
    sim.world.node(0).run([&]() -> janus::Task<> {
        auto stopping = coast.stop_child("light");
        co_await stopping;
    });
    CHECK((Lighthouse::activations == 1 && Lighthouse::deactivations == 1));
    CHECK(sim.now() - begun < 1'000);
    CHECK(sim.finish() == "");
}

} // namespace world_test
