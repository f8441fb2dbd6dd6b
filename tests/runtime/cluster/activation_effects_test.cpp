// Tests that the messages of `on_activate` wait for the commit of what that hook has changed.

#include <catch2.hpp>

#include <janus/grain.hpp>

#include "../tools/sim/sample_cluster.hpp"
#include "message/runtime.hpp"

namespace activation_effects_test {

enum Role : std::int64_t { greeter, listener };

struct Neighbour {
    explicit Neighbour(std::int64_t its_role) : role(its_role) {}
    janus::Behaviour run(janus::Mailbox<std::int64_t>& inbox);
    void on_activate();
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("has_greeted", has_greeted);
    }

    static inline std::function<void()> on_greeting;
    std::int64_t const role;
    bool has_greeted = false;
};

} // namespace activation_effects_test

template <> struct janus::actor_traits<activation_effects_test::Neighbour> {
    using message = std::int64_t;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "activation_effects.Neighbour";
};

// The usual table would register the type with the process, and so with the nodes of other tests.
template <> struct janus::grain_table<activation_effects_test::Neighbour> {
    static detail::GrainType const& type()
    {
        return detail::grain_type_of<activation_effects_test::Neighbour>;
    }
};

namespace activation_effects_test {

constexpr std::int64_t wake_up = 0;
constexpr std::int64_t greeting = 1;

void Neighbour::on_activate()
{
    if (role == greeter) {
        has_greeted = true;
        janus::grain<Neighbour>(std::int64_t{listener}).send(std::int64_t{greeting});
    }
}

janus::Behaviour Neighbour::run(janus::Mailbox<std::int64_t>& inbox)
{
    for (;;) {
        std::int64_t const message = co_await inbox.next();
        if (message == greeting) {
            on_greeting();
        }
    }
}

TEST_CASE("what a grain sends as it activates waits for the commit of its changes", "[cluster]")
{
    static janus::detail::ProgramTypes const types{{&janus::detail::grain_type_of<Neighbour>},
                                                   {&janus::detail::number_message}};
    auto settings = world_test::Cluster::settings(2, "none");
    settings.types = &types;
    world_test::Cluster sim(1, settings);
    REQUIRE(sim.world.run_until_stable());
    janus::StoreKey const row{"activation_effects.Neighbour",
                              *janus::detail::encode_key(std::tuple{std::int64_t{greeter}})};
    std::vector<bool> was_stored;
    Neighbour::on_greeting = [&] {
        was_stored.push_back(sim.world.store().rows().at(row).has_state);
    };
    // A lookup of the listener would wait behind the write, and hide an early message.
    for (std::size_t const node : sim.world.living()) {
        sim.world.node(node).grain<Neighbour>(std::int64_t{listener}).send(std::int64_t{wake_up});
        sim.world.run_for(janus::milliseconds(500));
    }
    sim.world.store().service_times.per_write = janus::milliseconds(300);
    sim.world.node(0).grain<Neighbour>(std::int64_t{greeter}).send(std::int64_t{wake_up});
    sim.world.run_for(janus::seconds(3));
    CHECK(was_stored == std::vector{true});
    CHECK(sim.finish() == "");
}

} // namespace activation_effects_test
