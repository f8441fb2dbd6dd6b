// Tests that actors behave the same whether they share a node or not, and that a node which stops
// loses no message without saying so.

#include <catch2.hpp>

#include "remote_workers.hpp"
#include "sample_grains.hpp"

namespace transparency_test {

// A request that can carry the `Reply` of another request.
struct RelayMsg {
    struct Relay {
        janus::Reply<std::int64_t> passed;
        janus::Reply<std::int64_t> reply;
        template <class Archive> void serialize(Archive& archive, unsigned)
        {
            archive& boost::serialization::make_nvp("passed", passed);
            archive& boost::serialization::make_nvp("reply", reply);
        }
    };
    struct Begin {
        template <class Archive> void serialize(Archive&, unsigned) {}
    };
    enum class Case : std::uint8_t { Relay, Begin };
    janus::Variant<Relay, Begin> value;
};

using Notes = std::vector<std::string>;

// An actor whose handler is given by a test. It notes "down" for each monitor that fires.
template <class M> class Scripted {
public:
    using Handler = std::function<janus::Task<>(M&)>;

    Scripted(Handler const* handler, Notes* notes) : handler_(handler), notes_(notes) {}

    janus::Behaviour run(janus::Mailbox<M>& inbox)
    {
        for (;;) {
            M message = std::move(co_await inbox.next());
            janus::Task<> handling = (*handler_)(message);
            co_await handling;
        }
    }
    void on_down(janus::Pid, janus::ExitReason const& reason)
    {
        notes_->push_back("down " + reason.to_text().to_std());
    }

private:
    Handler const* const handler_;
    Notes* const notes_;
};

} // namespace transparency_test

template <> struct janus::type_info<transparency_test::RelayMsg> {
    static constexpr std::string_view name = "transparency_test.RelayMsg";
    static constexpr std::array<std::string_view, 2> cases{"Relay", "Begin"};
    static janus::WireMessage const wire;
};
template <> struct janus::reply_field<transparency_test::RelayMsg::Relay> {
    static constexpr auto pointer = &transparency_test::RelayMsg::Relay::reply;
};
janus::WireMessage const janus::type_info<transparency_test::RelayMsg>::wire =
    janus::wire_message<transparency_test::RelayMsg>();

template <class M> struct janus::actor_traits<transparency_test::Scripted<M>> {
    using message = M;
    static constexpr std::string_view name = "transparency_test.Scripted";
    static constexpr janus::MailboxOptions mailbox{.capacity = 10};
};

namespace transparency_test {

namespace {

using janus::milliseconds;
using janus::seconds;
using janus::Task;
using janus::detail::Address;
using wire_sample::PortMsg;
using world_test::Tally;
using Relay = RelayMsg::Relay;

Task<> pause_for(janus::Duration time)
{
    auto sleeping = janus::sleep(time);
    co_await sleeping;
}

// Notes the reply, or the name of the error.
Task<> note_reply(Notes& notes, janus::ActorRef<RelayMsg> to, janus::Reply<std::int64_t> passed)
{
    auto asking = to.ask(Relay{std::move(passed), {}}, seconds(2));
    janus::Result<std::int64_t> const reply = co_await asking;
    notes.push_back(reply.is_ok() ? std::to_string(*reply) : reply.error().name().to_std());
}

// A cluster with scripted actors, which all run on the first node or each on its own.
template <class M, std::size_t size = 3> struct Trio {
    explicit Trio(bool is_spread) : step_(is_spread ? 1 : 0)
    {
        for (std::size_t i = 0; i < handlers.size(); ++i) {
            actors_[i] = sim.world.node(i * step_)
                             .template spawn<Scripted<M>>(&handlers[i], &notes)
                             .address();
            sim.world.peers(i * step_).exported().add(actors_[i]);
        }
        sim.pass(seconds(2));
    }

    // Returns the reference to the actor `to` that the actor `from` would hold.
    janus::ActorRef<M> ref(std::size_t from, std::size_t to)
    {
        Address actor = actors_[to];
        if (from * step_ != to * step_) {
            actor.cell =
                &sim.world.peers(from * step_).cell_for(sim.world.peers(to * step_).self());
        }
        return janus::ActorRef<M>(actor);
    }
    // Sends `Begin` to the first actor, and returns the notes of the following seconds.
    Notes play()
    {
        ref(0, 0).send(RelayMsg::Begin{});
        sim.pass(seconds(10));
        return notes;
    }

    std::array<typename Scripted<M>::Handler, size> handlers;
    Notes notes;
    world_test::Grains sim{1, size};

private:
    std::size_t const step_;
    std::array<Address, size> actors_;
};

// Makes the first actor ask the second, and reply with 7 to every request.
template <std::size_t size> void ask_second(Trio<RelayMsg, size>& trio)
{
    trio.handlers[0] = [&trio](RelayMsg& message) -> Task<> {
        if (auto* const request = janus::get_if<Relay>(&message.value)) {
            request->reply.send(7);
        } else {
            Task<> asking = note_reply(trio.notes, trio.ref(0, 1), {});
            co_await asking;
        }
    };
}

} // namespace

TEST_CASE("an ask fails only when the last copy of its Reply is gone", "[cluster]")
{
    enum Loss { dropped, refused, node_lost };
    auto const [is_spread, loss] = GENERATE(std::pair(false, dropped), std::pair(true, dropped),
                                            std::pair(true, refused), std::pair(true, node_lost));
    Trio<RelayMsg> trio(is_spread);
    auto const third = trio.ref(0, 2); // The third node may crash before the send.
    trio.handlers[0] = [&](RelayMsg& message) -> Task<> {
        janus::Reply<std::int64_t> const reply = janus::as<Relay>(message).reply;
        trio.ref(0, 1).send(Relay{reply, {}});
        third.send(Relay{reply, {}});
        co_return;
    };
    trio.handlers[1] = [](RelayMsg& message) -> Task<> {
        Task<> pausing = pause_for(seconds(20));
        co_await pausing;
        janus::as<Relay>(message).passed.send(1);
    };
    trio.handlers[2] = [](RelayMsg&) -> Task<> { co_return; };
    if (loss == refused) {
        trio.ref(2, 2).kill();
    } else if (loss == node_lost) {
        trio.sim.world.crash(2);
    }
    auto const reply = trio.ref(0, 0).ask_blocking(Relay{}, seconds(30));
    REQUIRE(reply.is_ok());
    CHECK(*reply == 1);
}

TEST_CASE("an ask to an actor that already has its reply is no deadlock", "[cluster]")
{
    bool const is_spread = GENERATE(false, true);
    Trio<RelayMsg> trio(is_spread);
    ask_second(trio);
    SECTION("the Reply travels with the chain, and the ask follows it at once")
    {
        trio.handlers[1] = [&](RelayMsg& message) {
            return note_reply(trio.notes, trio.ref(1, 2),
                              std::move(janus::as<Relay>(message).reply));
        };
        trio.handlers[2] = [&](RelayMsg& message) {
            janus::as<Relay>(message).passed.send(1);
            return note_reply(trio.notes, trio.ref(2, 0), {});
        };
        CHECK(trio.play() == Notes{"1", "7", "NoReply"});
    }
    SECTION("the Reply takes another way, which may be slower")
    {
        if (GENERATE(false, true)) {
            trio.sim.world.cut(1, 0, milliseconds(700));
        }
        trio.handlers[1] = [&](RelayMsg& message) -> Task<> {
            auto asking = trio.ref(1, 2).ask(Relay{});
            Task<> pausing = pause_for(milliseconds(100));
            co_await pausing;
            janus::as<Relay>(message).reply.send(1);
            auto const ignored = co_await asking;
            CHECK(ignored.is_error());
        };
        trio.handlers[2] = [&](RelayMsg&) -> Task<> {
            Task<> pausing = pause_for(milliseconds(500));
            co_await pausing;
            Task<> asking = note_reply(trio.notes, trio.ref(2, 0), {});
            co_await asking;
        };
        CHECK(trio.play() == Notes{"1", "7"});
    }
    SECTION("the caller still waits")
    {
        trio.handlers[1] = [&](RelayMsg& message) {
            return note_reply(trio.notes, trio.ref(1, 2),
                              std::move(janus::as<Relay>(message).reply));
        };
        trio.handlers[2] = [&](RelayMsg&) { return note_reply(trio.notes, trio.ref(2, 0), {}); };
        CHECK(trio.play().at(0) == "Deadlock");
    }
}

TEST_CASE("a cycle is no deadlock if a caller in its middle has its reply", "[cluster]")
{
    bool const is_spread = GENERATE(false, true);
    Trio<RelayMsg, 4> trio(is_spread);
    ask_second(trio);
    trio.handlers[1] = [&](RelayMsg& message) -> Task<> {
        Task<> asking = note_reply(trio.notes, trio.ref(1, 2), {});
        co_await asking;
        Task<> pausing = pause_for(milliseconds(900));
        co_await pausing;
        janus::as<Relay>(message).reply.send(1);
    };
    trio.handlers[2] = [&](RelayMsg& message) -> Task<> {
        auto asking = trio.ref(2, 3).ask(Relay{});
        Task<> pausing = pause_for(milliseconds(100));
        co_await pausing;
        janus::as<Relay>(message).reply.send(2);
        auto const ignored = co_await asking;
        CHECK(ignored.is_error());
    };
    trio.handlers[3] = [&](RelayMsg&) -> Task<> {
        Task<> pausing = pause_for(milliseconds(500));
        co_await pausing;
        Task<> asking = note_reply(trio.notes, trio.ref(3, 0), {});
        co_await asking;
    };
    CHECK(trio.play() == Notes{"2", "1", "7"});
    CHECK(trio.sim.finish() == "");
}

TEST_CASE("a cancelled timer is withdrawn from the mailbox of a busy receiver", "[cluster]")
{
    bool const is_spread = GENERATE(false, true);
    Trio<RelayMsg> trio(is_spread);
    trio.handlers[0] = [&](RelayMsg&) -> Task<> {
        trio.ref(0, 1).send(RelayMsg::Begin{});
        auto const cancelled = janus::send_after(milliseconds(10), trio.ref(0, 1), Relay{});
        auto const kept = janus::send_after(milliseconds(20), trio.ref(0, 1), RelayMsg::Begin{});
        Task<> pausing = pause_for(milliseconds(500));
        co_await pausing;
        cancelled.cancel();
    };
    trio.handlers[1] = [&](RelayMsg& message) {
        trio.notes.push_back(janus::which(message) == RelayMsg::Case::Begin ? "kept" : "cancelled");
        return pause_for(seconds(1));
    };
    CHECK(trio.play() == Notes{"kept", "kept"});
    CHECK(trio.sim.finish() == "");
}

TEST_CASE("a producer does not pause for a consumer that waits for its reply", "[cluster]")
{
    bool const is_spread = GENERATE(false, true);
    bool const has_middle_stage = GENERATE(false, true);
    bool const sends_in_task = GENERATE(false, true);
    CAPTURE(is_spread, has_middle_stage, sends_in_task);
    Trio<RelayMsg> trio(is_spread);
    auto const produce = [&]() -> Task<> {
        for (int i = 0; i < 30; ++i) {
            auto sending = trio.ref(0, has_middle_stage ? 2 : 1).send_when_ready(RelayMsg::Begin{});
            co_await sending;
        }
    };
    trio.handlers[0] = [&](RelayMsg& message) -> Task<> {
        if (auto* const request = janus::get_if<Relay>(&message.value)) {
            request->reply.send(1);
        } else if (sends_in_task) {
            auto const task = janus::spawn_task([&] { return produce(); });
            auto joining = task.join();
            co_await joining;
        } else {
            Task<> producing = produce();
            co_await producing;
        }
    };
    trio.handlers[2] = [&](RelayMsg&) -> Task<> {
        trio.ref(2, 1).send(RelayMsg::Begin{});
        co_return;
    };
    trio.handlers[1] = [&](RelayMsg&) -> Task<> {
        Task<> pausing = pause_for(milliseconds(trio.notes.empty() ? 1'000 : 1));
        co_await pausing;
        Task<> asking = note_reply(trio.notes, trio.ref(1, 0), {});
        co_await asking;
    };
    for (int i = 0; i < 3; ++i) {
        trio.ref(0, 0).send(RelayMsg::Begin{});
        trio.sim.pass(milliseconds(200));
    }
    CHECK(trio.play() == Notes(120, "1"));
}

TEST_CASE("a cycle of backpressure through an ask ends, at the latest by its deadline", "[cluster]")
{
    bool const is_spread = GENERATE(false, true);
    Trio<RelayMsg> trio(is_spread);
    ask_second(trio);
    constexpr int count = 100;
    int handled = 0;
    trio.handlers[1] = [&](RelayMsg& message) -> Task<> {
        for (int i = 0; i < count; ++i) {
            auto sending = trio.ref(1, 2).send_when_ready(RelayMsg::Begin{});
            co_await sending;
            Task<> pausing = pause_for(milliseconds(5));
            co_await pausing;
        }
        janus::as<Relay>(message).reply.send(1);
    };
    trio.handlers[2] = [&](RelayMsg&) -> Task<> {
        if (++handled == 1) {
            Task<> pausing = pause_for(milliseconds(900));
            co_await pausing;
            Task<> asking = note_reply(trio.notes, trio.ref(2, 0), {});
            co_await asking;
        }
    };
    CHECK(trio.play() == Notes{is_spread ? "Timeout" : "1", "7"});
    CHECK(handled == count);
}

TEST_CASE("the end of a grain is reported with its reason, after its last large message",
          "[cluster]")
{
    Trio<PortMsg> trio(true);
    REQUIRE(trio.sim.move(1, "node-2") == "");
    trio.handlers[0] = [&](PortMsg& message) -> Task<> {
        auto const grain = janus::grain<Tally>(1);
        if (janus::which(message) == PortMsg::Case::Load) {
            trio.notes.push_back("result");
            co_return;
        }
        janus::monitor(grain);
        grain.send(PortMsg::Count{1, {}});
        grain.stop(janus::ExitReason{janus::ExitReason::error{"why"}});
    };
    Tally::counted = [&](std::int64_t, std::int64_t) {
        PortMsg::Load large;
        large.cargo.text = janus::String(std::string(4 << 20, 'x'));
        trio.ref(1, 0).send(large);
    };
    trio.ref(0, 0).send(PortMsg::Count{});
    trio.sim.pass(seconds(5));
    CHECK(trio.notes == Notes{"result", "down error(why)"});
}

TEST_CASE("a grain learns of the end of a grain after its last message", "[cluster]")
{
    world_test::Grains sim(1, 3);
    std::string const host = GENERATE("node-2", "node-3");
    REQUIRE(sim.move(1, "node-2") == "");
    REQUIRE(sim.move(2, host) == "");
    Notes notes;
    // The last message is the first from its node to the watcher, so it waits for a lookup.
    Tally::counted = [&](std::int64_t key, std::int64_t count) {
        auto const watched = janus::grain<Tally>(2);
        if (key == 2) {
            janus::grain<Tally>(1).send(PortMsg::Count{2, {}});
            watched.stop(janus::ExitReason{janus::ExitReason::error{"why"}});
        } else if (count == 1) {
            janus::monitor(watched, [&notes](janus::Pid, janus::ExitReason const& reason) {
                notes.push_back("down " + reason.to_text().to_std());
            });
            watched.send(PortMsg::Count{1, {}});
        } else {
            notes.push_back("result");
        }
    };
    sim.world.node(0).grain<Tally>(1).send(PortMsg::Count{1, {}});
    sim.pass(seconds(5));
    Tally::counted = nullptr;
    CHECK(notes == Notes{"result", "down error(why)"});
    CHECK(sim.finish() == "");
}

TEST_CASE("the end of a remote child reaches a third node after its last message", "[cluster]")
{
    Trio<PortMsg> trio(true);
    remote_test::record = {};
    janus::SupervisorRef team;
    trio.sim.world.node(0).run([&]() -> Task<> {
        janus::List<janus::ChildSpec> const children{
            janus::child_on<remote_test::Worker>(janus::NodeChoice::named("node-2"), "w", "w")};
        auto starting = janus::start<remote_test::Team>(children, janus::Strategy::one_for_one, 5);
        team = co_await starting;
    });
    auto const child = team.child<PortMsg>("w");
    Address far_child = child.address();
    trio.sim.world.peers(0).exported().add(far_child);
    far_child.cell = &trio.sim.world.peers(2).cell_for(trio.sim.world.peers(0).self());
    trio.handlers[2] = [&](PortMsg& message) -> Task<> {
        if (janus::which(message) == PortMsg::Case::Load) {
            trio.notes.push_back("result");
        } else {
            janus::monitor(janus::ActorRef<PortMsg>(far_child));
        }
        co_return;
    };
    remote_test::record.before_crash = [&] { trio.ref(1, 2).send(PortMsg::Load{}); };
    trio.ref(2, 2).send(PortMsg::Count{});
    trio.sim.pass(seconds(1));
    trio.sim.world.cut(1, 2, milliseconds(500));
    child.send(PortMsg::Count{remote_test::Worker::crash, {}});
    trio.sim.pass(seconds(3));
    remote_test::record.before_crash = nullptr;
    CHECK(trio.notes == Notes{"result", "down error(crash)"});
}

TEST_CASE("a grain stays where it is while a message waits that cannot travel", "[cluster]")
{
    world_test::Grains sim(1, 2);
    REQUIRE(sim.move(1, "node-1") == "");
    sim.flood(1, 0, 1, 500);
    std::int64_t seen = 0;
    auto const note = [&seen](std::int64_t count) { return seen = count; };
    sim.world.node(0).grain<Tally>(1).send(PortMsg::Work{note, {}});
    CHECK(sim.move(1, "node-2") == "busy");
    sim.pass(seconds(1));
    CHECK(seen == 1);
    CHECK(sim.move(1, "node-2") == "");
}

TEST_CASE("an actor is dead if its node had ended before this node joined", "[cluster]")
{
    world_test::Cluster sim(1, 3);
    janus::detail::NodeId const gone = sim.world.peers(1).self();
    Address actor = sim.on_node(1).address();
    sim.world.crash(1);
    sim.pass(seconds(15));
    std::size_t const newer = sim.world.start_another();
    REQUIRE(sim.world.run_until_stable());
    actor.cell = &sim.world.peers(newer).cell_for(gone);
    janus::ActorRef<PortMsg> const ghost(actor);
    CHECK_FALSE(ghost.is_alive());
    CHECK_FALSE(ghost.try_send(PortMsg::Count{1, {}}));
    CHECK(sim.on_node(0, nullptr, newer).is_alive());
}

TEST_CASE("a node that stops hands over the sends that wait for a full mailbox", "[cluster]")
{
    world_test::Grains sim(1, 3);
    REQUIRE(sim.move(1, "node-3") == "");
    // The grain is busy for longer than --drain, while the sends exceed its mailbox.
    std::int64_t sent = 0;
    for (int const count : {10'100, 50}) {
        Tally::pause = 60'000;
        sim.world.node(1).run([&]() -> Task<> {
            for (int i = 0; i < count; ++i) {
                janus::grain<Tally>(1).send(PortMsg::Count{++sent, {}});
            }
            co_return;
        });
        sim.pass(seconds(3));
    }
    sim.world.node(1).stop();
    CHECK(sim.world.node(1).exit_code() == 0);
    sim.world.crash(1);
    Tally::pause = 0;
    sim.pass(seconds(60));
    CHECK(sim.ask(1, 0) == std::to_string(sent));
}

TEST_CASE("a node that stops reports the sends that another node has not received", "[cluster]")
{
    auto settings = world_test::Cluster::settings(3, "none");
    settings.options.cluster.drain = seconds(3);
    settings.options.shutdown = milliseconds(200);
    world_test::Cluster sim(1, settings);
    auto const far = sim.on_node(2, nullptr, 1);
    sim.pass(seconds(2));
    sim.world.cut(1, 2);
    far.send(PortMsg::Count{1, {}});
    sim.world.node(1).stop();
    CHECK(sim.log.has("some messages have not reached the nodes of their receivers"));
    CHECK(sim.world.node(1).exit_code() == 1);
    sim.world.crash(1);
}

} // namespace transparency_test
