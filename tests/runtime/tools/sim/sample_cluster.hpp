#pragma once
// A simulated world for tests, and an actor to put on its nodes.

#include <functional>

#include <janus/registry.hpp>

#include "../../actors/actor/virtual_world.hpp"
#include "../../wire/wire/sample_messages.hpp"
#include "peer/peers.hpp"
#include "sim/world.hpp"

namespace world_test {

using wire_sample::PortMsg;

// An actor that replies to `Count` with twice the number, and never replies to the number 0. On
// `Meet` it monitors the first actor and links to the others.
class Port {
public:
    explicit Port(std::vector<std::string>* notes_ = nullptr) : notes(notes_) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            if (janus::which(message) == PortMsg::Case::Count) {
                auto& count = janus::as<PortMsg::Count>(message);
                if (count.by == 0) {
                    kept.push_back(std::move(count.reply));
                } else {
                    count.reply.send(2 * count.by);
                }
            } else if (janus::which(message) == PortMsg::Case::Meet) {
                auto const& met = janus::as<PortMsg::Meet>(message);
                janus::monitor(met.one);
                for (auto const& other : met.others) {
                    janus::link(other);
                }
            }
        }
    }
    void on_down(janus::Pid, janus::ExitReason const& reason)
    {
        notes->push_back("down " + reason.to_text().to_std());
    }
    void on_stop(janus::ExitReason const& reason)
    {
        if (notes != nullptr) {
            notes->push_back("stop " + reason.to_text().to_std());
        }
    }

private:
    std::vector<std::string>* const notes;
    std::vector<janus::Reply<std::int64_t>> kept;
};

} // namespace world_test

template <> struct janus::actor_traits<world_test::Port> {
    using message = wire_sample::PortMsg;
    static constexpr std::string_view name = "world_test.Port";
};

namespace world_test {

using janus::detail::World;

class Nowhere final : public janus::Output {
public:
    void standard(std::string_view) override {}
    void error(std::string_view) override {}
    void flush() override {}
};

struct Cluster {
    virtual_world::KeptLog log;
    Nowhere output;
    janus::detail::SimEvents events;
    janus::detail::ManualClock clock;
    World world;

    explicit Cluster(std::uint64_t seed, std::size_t nodes = 2, std::string_view faults = "none",
                     std::optional<janus::detail::PlantedBug> planted = {})
        : Cluster(seed, settings(nodes, faults, planted))
    {}
    Cluster(std::uint64_t seed, World::Settings const& made)
        : world(seed, made, log, output, events, clock)
    {
        if (on_created) {
            on_created(world);
        }
    }

    // Lets a test change the worlds that a workload creates.
    static inline std::function<void(World&)> on_created;
    // Gives every cluster a sharded store.
    static inline bool is_always_sharded = false;

    static World::Settings settings(std::size_t nodes, std::string_view faults,
                                    std::optional<janus::detail::PlantedBug> planted = {})
    {
        World::Settings made;
        made.nodes = nodes;
        made.faults = janus::detail::FaultKinds::named(faults);
        made.faults.planted = planted;
        made.options.store = "memory";
        made.is_sharded = is_always_sharded && nodes > 1;
        return made;
    }
    void pass(janus::Duration time)
    {
        world.node(0).run([time]() -> janus::Task<> {
            auto sleeping = janus::sleep(time);
            co_await sleeping;
        });
    }
    // Stops the world, and returns a violated invariant or a leak, or else an empty string.
    std::string finish()
    {
        world.stop();
        world.settle();
        return world.violation();
    }
    // Spawns an actor on the node `home`, and returns the reference that the node `holder` would
    // have received in a message.
    janus::ActorRef<PortMsg> on_node(std::size_t home, std::vector<std::string>* notes = nullptr,
                                     std::size_t holder = 0)
    {
        auto const actor = world.node(home).spawn<Port>(notes);
        world.peers(home).exported().add(actor.address());
        janus::detail::Cell& way = world.peers(holder).cell_for(world.peers(home).self());
        return janus::ActorRef<PortMsg>(
            janus::detail::Address{&way, actor.address().generation, actor.address().number});
    }
};

inline janus::Task<std::string> ask_port(janus::ActorRef<PortMsg> actor, std::int64_t number)
{
    auto asking = actor.ask(PortMsg::Count{number, {}}, janus::seconds(60));
    janus::Result<std::int64_t> const answer = co_await asking;
    co_return answer.is_ok() ? std::to_string(*answer) : answer.error().name().to_std();
}

} // namespace world_test
