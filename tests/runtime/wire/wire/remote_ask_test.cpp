#include <catch2.hpp>

#include "../../actors/actor/virtual_world.hpp"
#include "sample_messages.hpp"
#include "two_nodes.hpp"

using two_nodes::Pair;
using wire_sample::PortMsg;

namespace {

class Counter {
public:
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (;;) {
            PortMsg& message = co_await inbox.next();
            if (auto* count = janus::get_if<PortMsg::Count>(&message.value)) {
                sum_ += count->by;
                count->reply.send(sum_);
            } else {
                janus::unhandled(message);
            }
        }
    }

private:
    std::int64_t sum_ = 0;
};

} // namespace

template <> struct janus::actor_traits<Counter> {
    using message = PortMsg;
    static constexpr std::string_view name = "wire_sample.Counter";
};

namespace {

// Encodes a message on one node, and decodes and delivers it on the other, as a peer would.
void deliver(Pair& nodes, janus::ActorRef<PortMsg> const& to, janus::detail::Envelope* envelope)
{
    janus::detail::Envelope* const received =
        nodes.b.receive(nodes.a.send(envelope), janus::type_info<PortMsg>::wire);
    REQUIRE(received != nullptr);
    janus::detail::post(to.address(), received);
}

} // namespace

TEST_CASE("an actor replies to messages that arrived as bytes")
{
    Pair nodes;
    virtual_world::World world;
    world.run([&]() -> janus::Task<> {
        auto const counter = janus::spawn<Counter>();
        auto first = janus::Reply<std::int64_t>::create();
        auto second = janus::Reply<std::int64_t>::create();
        deliver(nodes, counter, janus::detail::make_envelope<PortMsg>(PortMsg::Count{4, first}));
        deliver(nodes, counter, janus::detail::make_envelope<PortMsg>(PortMsg::Count{5, second}));
        auto waiting = second.wait();
        janus::Result<std::int64_t> const answer = co_await waiting;
        CHECK(answer.unwrap() == 9);

        auto unknown = janus::Reply<janus::Reply<janus::String>>::create();
        deliver(nodes, counter,
                janus::detail::make_envelope<PortMsg>(PortMsg::Answer{{}, {}, unknown}));
        auto refused = unknown.wait();
        janus::Result<janus::Reply<janus::String>> const none = co_await refused;
        CHECK(none.error() == janus::AskError{janus::AskError::Unhandled{}});
    });
    CHECK(nodes.a.calls.empty());
}
