// Tests the links between nodes: their liveness, the replies that pass through a node, and what a
// node knows about remote actors.

#include <ctime>

#include <catch2.hpp>

#include "peer/cluster_bugs.hpp"
#include "peer/peer.hpp"
#include "sample_grains.hpp"
#include "wire/type_registry.hpp"

namespace link_test {

using wire_sample::PortMsg;

// An actor that passes each request on to the actor that it has met.
class Forwarder {
public:
    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        for (janus::ActorRef<PortMsg> next;;) {
            PortMsg& message = co_await inbox.next();
            if (janus::which(message) == PortMsg::Case::Meet) {
                next = janus::as<PortMsg::Meet>(message).one;
            } else {
                next.send(std::move(message));
            }
        }
    }
};

} // namespace link_test

template <> struct janus::actor_traits<link_test::Forwarder> {
    using message = wire_sample::PortMsg;
    static constexpr std::string_view name = "link_test.Forwarder";
};

namespace link_test {

namespace {

using namespace janus::detail;
using janus::seconds;
using world_test::ask_port;
using world_test::Cluster;

std::ptrdiff_t count_logged(Cluster const& sim, std::string_view part)
{
    return std::ranges::count_if(
        sim.log.lines(), [&](std::string const& line) { return line.find(part) != line.npos; });
}

// A fake member with the id 9, which the first node dials. It replies to the handshake, and then
// sends only what a test writes.
class MuteMember {
public:
    MuteMember()
    {
        net_->listen("mute", [this](std::unique_ptr<Stream> made) {
            ++connections;
            stream = std::move(made);
            reader_ = FrameReader();
            reader_.allow(FrameReader::max_member_frame);
            stream->write(to_frame(
                Hello{.cluster = "sim", .node = 9, .to = 1, .types = message_type_digest()}));
            stream->read([this](std::string_view piece) { count_heartbeats(piece); });
        });
        sim.world.peers(0).joined(9, "mute");
        sim.pass(seconds(1));
    }
    ~MuteMember() { net_->stop_listening("mute"); }

    Cluster sim{1};
    std::unique_ptr<Stream> stream;
    int connections = 0;
    int heartbeats = 0;
    int ack_requests = 0;

private:
    void count_heartbeats(std::string_view piece)
    {
        reader_.add(piece);
        while (auto const frame = reader_.next()) {
            heartbeats += frame->kind == FrameKind::received ? 1 : 0;
            ack_requests += frame->kind == FrameKind::ack_request ? 1 : 0;
        }
    }

    std::unique_ptr<Net> const net_ = sim.world.network().open(8);
    FrameReader reader_;
};

// Returns a reference on the first node to a Forwarder on the second, which forwards to the third.
janus::ActorRef<PortMsg> forwarder_to(Cluster& sim, janus::ActorRef<PortMsg> const& target)
{
    Address const local = sim.world.node(1).spawn<Forwarder>().address();
    sim.world.peers(1).exported().add(local);
    janus::ActorRef<PortMsg> const remote(Address{
        &sim.world.peers(0).cell_for(sim.world.peers(1).self()), local.generation, local.number});
    remote.send(PortMsg::Meet{target, {}});
    sim.pass(seconds(2));
    return remote;
}

struct GreetingFrame {
    static constexpr auto kind = static_cast<FrameKind>(200);
    janus::String text;

    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("text", text);
    }
};

} // namespace

TEST_CASE("an idle node sends heartbeats, and replaces a connection that stays silent", "[link]")
{
    MuteMember other;
    other.sim.pass(janus::milliseconds(3'900));
    CHECK(other.connections == 1);
    CHECK(other.heartbeats == 2);
    other.sim.pass(seconds(3));
    CHECK(other.connections == 2);
}

TEST_CASE("an idle link between members carries 30 frames a minute each way", "[link]")
{
    MuteMember other;
    for (int i = 0; i < 30; ++i) {
        other.stream->write(to_frame(Received{0}));
        other.sim.pass(seconds(2));
    }
    CHECK(other.connections == 1);
    CHECK(other.heartbeats == 30);
}

TEST_CASE("an acknowledgement waits for other frames, unless it is requested", "[link]")
{
    MuteMember other;
    // The median leaves out the heartbeats, and the network's occasional long delays.
    auto const median_delay_ms = [&](std::string const& frames) {
        std::array<int, 9> delays_ms{};
        for (int& delay_ms : delays_ms) {
            other.heartbeats = 0;
            for (other.stream->write(frames); other.heartbeats == 0; delay_ms += 10) {
                other.sim.pass(janus::milliseconds(10));
            }
        }
        std::ranges::sort(delays_ms);
        return delays_ms[delays_ms.size() / 2];
    };
    std::string const frame = to_frame(GreetingFrame{"hello"});
    CHECK(median_delay_ms(frame + framed(FrameKind::ack_request, "")) <= 20);
    int const delay_ms = median_delay_ms(frame);
    CHECK((delay_ms >= 90 && delay_ms <= 120));
}

TEST_CASE("a node requests an acknowledgement only for a token or a backlog", "[link]")
{
    MuteMember other;
    Peers& peers = other.sim.world.peers(0);
    peers.send(9, GreetingFrame{"hello"});
    other.sim.pass(janus::milliseconds(220)); // longer than any delay of the network
    REQUIRE(other.ack_requests == 0);
    if (GENERATE(false, true)) {
        peers.keep_until_acked(peers.cell_for(9), std::make_shared<int>());
    } else {
        peers.send(9, GreetingFrame{janus::String(std::string(20'000, 'x'))});
    }
    other.sim.pass(janus::milliseconds(220));
    CHECK(other.ack_requests == 1);
}

TEST_CASE("a frame that arrives slowly keeps its connection open", "[link]")
{
    MuteMember other;
    for (char const byte : framed(FrameKind::piece, std::string(1'000, 'x')).substr(0, 8)) {
        other.stream->write({&byte, 1});
        other.sim.pass(seconds(3));
    }
    CHECK(other.connections == 1);
}

TEST_CASE("the pieces of an oversized frame are not read as frames", "[link]")
{
    MuteMember other;
    std::vector<std::string> texts;
    other.sim.world.peers(0).frames().add<GreetingFrame>(
        [&](Peer&, GreetingFrame const& frame) { texts.push_back(frame.text.to_std()); });
    std::string const forged = to_frame(GreetingFrame{"forged"});
    std::string const filler(FrameReader::max_member_frame / 64, 'x');
    std::string length;
    append_fixed(length, forged.size() + 64 * filler.size(), 4);
    other.stream->write(framed(FrameKind::piece, length) + framed(FrameKind::piece, forged));
    for (int i = 0; i < 64; ++i) {
        other.stream->write(framed(FrameKind::piece, filler));
    }
    other.stream->write(framed(FrameKind::piece, to_frame(GreetingFrame{"genuine"})));
    other.sim.pass(seconds(2));
    CHECK(texts == std::vector<std::string>{"genuine"});
}

TEST_CASE("an exit reason is shortened so that its frame can be sent", "[link]")
{
    using janus::ExitReason;
    std::string const text = std::string(max_grain_key_bytes - 1, 'x') + "\u00e9";
    ExitReason const sent = shortened_for_frame(ExitReason{ExitReason::panic{janus::String(text)}});
    CHECK(janus::as<ExitReason::panic>(sent).item0.view().size() == max_grain_key_bytes - 1);
}

TEST_CASE("the time for which a node is frozen does not count as silence", "[link]")
{
    MuteMember other;
    other.sim.world.freeze(0, seconds(20));
    other.sim.world.freeze(1, seconds(20));
    other.sim.pass(seconds(1)); // begins when the node has thawed
    CHECK(other.connections == 1);
    CHECK(count_logged(other.sim, "is down") == 0);
}

TEST_CASE("both nodes report a long outage of their link once, and its end once", "[link]")
{
    Cluster sim(1, 3);
    auto const far = sim.on_node(1);
    sim.pass(seconds(2));
    sim.world.network().reset(); // a connection that is replaced at once is not worth a report
    sim.pass(seconds(10));
    CHECK(count_logged(sim, "the link to") == 0);

    sim.world.cut(0, 1);
    sim.world.cut(1, 0);
    sim.pass(seconds(30));
    CHECK(count_logged(sim, "is down") == 2);
    CHECK(sim.world.peers(0).disconnected() == janus::List<NodeId>{sim.world.peers(1).self()});
    CHECK(sim.world.peers(2).disconnected().is_empty());

    sim.world.heal();
    sim.pass(seconds(7));
    CHECK(count_logged(sim, "is restored") == 2);
    CHECK(sim.world.peers(1).disconnected().is_empty());
    CHECK(sim.world.node(0).run([&] { return ask_port(far, 2); }) == "4");
    CHECK(sim.finish() == "");
}

TEST_CASE("a link heals although its close was lost and the dialling node has nothing to send",
          "[link]")
{
    auto const heals = [](std::uint64_t seed, std::optional<PlantedBug> planted) {
        world_test::Grains sim(seed, 3, "none", planted);
        bool const first_dials = sim.world.peers(0).self() < sim.world.peers(1).self();
        std::size_t const caller = first_dials ? 1 : 0;
        REQUIRE(sim.move(1, first_dials ? "node-1" : "node-2") == "");
        REQUIRE(sim.ask(1, 1, caller) == "1");
        sim.pass(seconds(2));
        sim.world.cut(0, 1);
        sim.world.cut(1, 0);
        sim.flood(1, caller, 1, 0);
        sim.pass(seconds(15));
        sim.world.heal();
        return sim.ask(1, 0, caller) == "2";
    };
    bool is_seen = false;
    for (std::uint64_t seed = 1; seed <= 5; ++seed) {
        CAPTURE(seed);
        CHECK(heals(seed, {}));
        is_seen = is_seen || !heals(seed, janus::detail::bugs::sends_no_heartbeats);
    }
    CHECK(is_seen == has_planted_bugs);
}

TEST_CASE("a drain waits until a forwarded reply has been acknowledged", "[link]")
{
    Cluster sim(1, 3);
    auto const forwarder = forwarder_to(sim, sim.on_node(2));
    sim.world.cut(2, 1); // delays the reply on its way to the forwarder's node
    sim.world.after(janus::milliseconds(500), [&] { sim.world.drain(1); });
    sim.world.after(janus::milliseconds(1'500), [&] {
        CHECK(sim.world.peers(1).pending_replies() == 1);
        CHECK(sim.world.peers(2).pending_replies() == 1); // sent, but not acknowledged
        sim.world.heal();
    });
    CHECK(sim.world.node(0).run([&] { return ask_port(forwarder, 2); }) == "4");
    sim.pass(seconds(5));
    CHECK(sim.world.living().size() == 2);
    CHECK(sim.world.peers(2).pending_replies() == 0);
    CHECK(sim.finish() == "");
}

TEST_CASE("a forwarded reply stops counting when its caller gives up", "[link]")
{
    Cluster sim(1, 3);
    auto const forwarder = forwarder_to(sim, sim.on_node(2));
    bool const is_cut = GENERATE(false, true);
    sim.world.after(seconds(2), [&] {
        CHECK(sim.world.peers(1).pending_replies() == 1);
        CHECK(sim.world.peers(2).pending_replies() == 1);
        if (is_cut) {
            sim.world.cut(0, 1); // the cancellation does not arrive, so the deadline must do
        }
    });
    CHECK(forwarder.ask_blocking(PortMsg::Count{0, {}}, seconds(3)).is_error());
    sim.pass(seconds(3));
    CHECK(sim.world.peers(1).pending_replies() == 0);
    CHECK(sim.world.peers(2).pending_replies() == 0);
}

TEST_CASE("a node that was not given a reference by its home learns that the actor has ended",
          "[link]")
{
    Cluster sim(1);
    auto const asked = sim.on_node(1), sent_to = sim.on_node(1), living = sim.on_node(1);
    asked.kill();
    sent_to.kill();
    sim.pass(seconds(2));
    CHECK(asked.is_alive()); // the first call only asks the other node
    CHECK(sent_to.try_send(PortMsg::Count{1, {}}));
    CHECK(living.is_alive());
    sim.pass(seconds(1));
    CHECK_FALSE(asked.is_alive());
    CHECK_FALSE(sent_to.try_send(PortMsg::Count{1, {}}));
    CHECK(living.is_alive());

    living.stop();
    sim.pass(seconds(1));
    CHECK_FALSE(living.is_alive());
    CHECK(sim.finish() == "");
}

TEST_CASE("try_send is false for an actor whose node is lost", "[link]")
{
    Cluster sim(1);
    auto const far = sim.on_node(1);
    sim.world.crash(1);
    sim.pass(seconds(15));
    CHECK_FALSE(far.try_send(PortMsg::Count{1, {}}));
}

TEST_CASE("links and monitors take time in proportion to their number", "[link]")
{
    using What = SignalFrame::What;
    // Returns the CPU time in which `count` remote actors attach to one actor and detach again.
    auto const time_for = [](std::uint32_t count, What attach, What detach) {
        MuteMember other;
        Address const actor = other.sim.world.node(0).spawn<world_test::Port>().address();
        other.sim.world.peers(0).exported().add(actor);
        ActorName const target{1, actor.number, actor.generation, {}, {}};
        std::clock_t const begun = std::clock();
        for (What const what : {attach, detach}) {
            std::string frames;
            for (std::uint32_t i = 1; i <= count; ++i) {
                std::uint32_t const number = what == attach ? i : count + 1 - i;
                ActorName const from{9, number, 1, {}, {}};
                frames += to_frame(
                    SignalFrame{static_cast<std::uint8_t>(what), target, from, number, {}});
            }
            other.stream->write(frames);
            other.sim.pass(seconds(1));
            Peer::Open const open = other.sim.world.peers(0).all().at(9)->open();
            CHECK(open.links + open.watched == (what == attach ? count : 0));
        }
        return std::clock() - begun;
    };
    // Twenty times as many would take 400 times as long if each searched all the others.
    CHECK(time_for(10'000, What::link, What::unlink) <
          60 * time_for(500, What::link, What::unlink));
    CHECK(time_for(10'000, What::monitor, What::demonitor) <
          60 * time_for(500, What::monitor, What::demonitor));
}

TEST_CASE("a feature's frames arrive in order at its handler, whatever their size", "[link]")
{
    Cluster sim(1);
    std::vector<std::size_t> sizes;
    sim.world.peers(1).frames().add<GreetingFrame>([&](Peer& from, GreetingFrame const& frame) {
        CHECK(from.context().node == sim.world.peers(0).self());
        sizes.push_back(frame.text.view().size());
    });
    std::vector<std::size_t> const sent{1, 200'000, 2};
    for (std::size_t const size : sent) {
        GreetingFrame const frame{janus::String(std::string(size, 'x'))};
        sim.world.peers(0).send(sim.world.peers(1).self(), frame);
        sim.world.peers(1).send(sim.world.peers(0).self(), frame); // unknown there, so skipped
    }
    sim.pass(seconds(3));
    CHECK(sizes == sent);
    CHECK(sim.finish() == "");
}

} // namespace link_test
