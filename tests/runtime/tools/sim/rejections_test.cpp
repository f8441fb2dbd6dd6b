// Tests how a node handles bytes that a correct node of the same program would never send.

#include <catch2.hpp>

#include "peer/frames.hpp"
#include "sample_cluster.hpp"
#include "wire/type_registry.hpp"

#include "../../wire/wire/two_nodes.hpp"

namespace world_test {

namespace {

using namespace janus::detail;

// A fake peer that the first node knows as member 9, and that sends whatever bytes a test chooses.
class Impostor {
public:
    Cluster sim{1};
    two_nodes::Node table{9};

    Impostor() : net_(sim.world.network().open(8)) { sim.world.peers(0).joined(9, "nowhere"); }
    ~Impostor() { net_->stop_listening("nowhere"); }

    static Hello hello()
    {
        return {.cluster = "sim", .node = 9, .to = 1, .types = message_type_digest()};
    }
    // Opens a new connection to the first node and sends the bytes.
    void say(std::string const& bytes)
    {
        reader_ = FrameReader();
        is_closed = false;
        net_->connect("node-1", [&](std::unique_ptr<Stream> made, bool) {
            stream_ = std::move(made);
            stream_->write(bytes);
            stream_->read([this](std::string_view piece) { take(piece); });
        });
        sim.pass(janus::seconds(1));
    }
    // Sends the bytes on the next connection that a node opens to this peer.
    void reply(std::string const& bytes)
    {
        net_->listen("nowhere", [this, bytes](std::unique_ptr<Stream> made) {
            if (stream_ == nullptr) {
                stream_ = std::move(made);
                stream_->write(bytes);
                stream_->read([this](std::string_view piece) { take(piece); });
            }
        });
        sim.pass(janus::seconds(6));
    }
    // Sends a request with this head, and returns the name of the resulting error.
    std::string ask(MessageHead const& head)
    {
        two_nodes::Caller<std::int64_t> caller;
        std::string bytes = to_frame(hello());
        append_message(bytes, *janus::encode(head),
                       table.send(make_envelope<PortMsg>(PortMsg::Count{1, caller.reply()})));
        say(bytes);
        return caller.error().to_std();
    }
    ActorName exported(janus::ActorRef<PortMsg> const& actor)
    {
        sim.world.peers(0).exported().add(actor.address());
        return {1, actor.address().number, actor.address().generation, {}, {}};
    }
    std::uint64_t count(Rejected what) { return sim.world.peers(0).rejections().count(what); }
    std::ptrdiff_t logged(std::string_view part) const
    {
        return std::count_if(sim.log.lines().begin(), sim.log.lines().end(),
                             [&](std::string const& line) { return line.find(part) != line.npos; });
    }

    bool is_closed = false;
    std::vector<FrameKind> heard;

private:
    void take(std::string_view piece)
    {
        is_closed = piece.empty();
        reader_.add(piece);
        while (auto const frame = reader_.next()) {
            heard.push_back(frame->kind);
            if (auto const reply = frame->as<ReplyFrame>()) {
                if (auto const call = table.calls.extract(reply->call)) {
                    call.mapped().reply(reply->content.view(), table);
                }
            }
        }
    }

    std::unique_ptr<Net> net_;
    std::unique_ptr<Stream> stream_;
    FrameReader reader_;
};

} // namespace

TEST_CASE("unauthenticated peers are rejected with a reason, which is logged once", "[world]")
{
    Impostor other;
    Hello foreign = Impostor::hello();
    foreign.cluster = "shop";
    Hello newer = Impostor::hello();
    newer.version = newer.oldest_version = 7;
    for (int i = 0; i < 2; ++i) {
        for (std::string const& bytes :
             {std::string("GET / HTTP/1.1\r\n"), to_frame(foreign), to_frame(newer)}) {
            other.say(bytes);
            CHECK(other.is_closed);
        }
    }
    CHECK(other.count(Rejected::unauthenticated) == 6);
    CHECK(other.logged("does not come from a Janus node") == 1);
    CHECK(other.logged("belongs to the cluster 'shop'") == 1);
    CHECK(other.logged("wire versions 7 to 7") == 1);
}

TEST_CASE("a node that connects to itself logs that once", "[world]")
{
    Impostor other;
    other.sim.world.peers(0).joined(5, "node-1");
    other.sim.pass(janus::seconds(10));
    CHECK(other.count(Rejected::itself) > 1);
    CHECK(other.logged("from this node itself") == 1);
}

TEST_CASE("a frame that lies about its length ends its connection only", "[world]")
{
    Impostor other;
    for (std::string const& length : {std::string(4, '\xFF'), std::string(4, '\0')}) {
        other.say(to_frame(Impostor::hello()) + length);
        CHECK(other.is_closed);
    }
    other.say(to_frame(Impostor::hello()) + framed(FrameKind::message, "\xFF"));
    CHECK(other.count(Rejected::frame) == 3);
    CHECK(other.logged("impossible length") == 1);
    auto const far = other.sim.on_node(1);
    CHECK(other.sim.world.node(0).run([&] { return ask_port(far, 2); }) == "4");
}

TEST_CASE("messages of unknown types and revisions are answered with Unhandled", "[world]")
{
    Impostor other;
    ActorName const port = other.exported(other.sim.world.node(0).spawn<Port>());
    for (int i = 0; i < 2; ++i) {
        CHECK(other.ask({port, "no.Such", 1, {}}) == "Unhandled");
        CHECK(other.ask({port, "wire_sample.PortMsg", 99, {}}) == "Unhandled");
    }
    CHECK(other.count(Rejected::message_type) == 4);
    CHECK(other.logged("revision 1 of 'no.Such'") == 1);
}

TEST_CASE("a send that its receiver cannot read fires the sender's monitor", "[world]")
{
    Impostor other;
    auto const actor = other.sim.world.node(0).spawn<Port>();
    ActorName const port = other.exported(actor);
    std::string bytes =
        to_frame(Impostor::hello()) +
        to_frame(SignalFrame{.what = static_cast<std::uint8_t>(SignalFrame::What::monitor),
                             .to = port,
                             .from = {9, 1, 1, {}, {}},
                             .monitor = 1,
                             .reason = {}});
    append_message(bytes, *janus::encode(MessageHead{port, "no.Such", 1, {}}),
                   other.table.send(make_envelope<PortMsg>(PortMsg::Count{1, {}})));
    other.say(bytes);
    CHECK(std::ranges::count(other.heard, FrameKind::signal) == 1);
    CHECK(actor.is_alive());
}

TEST_CASE("a send that cannot leave its node fires the monitor on its receiver", "[world]")
{
    std::vector<std::string> notes;
    Cluster sim(1);
    auto const far = sim.on_node(1);
    sim.world.node(0).spawn<Port>(&notes).send(PortMsg::Meet{far, {}});
    sim.pass(janus::seconds(1));
    far.send(PortMsg::Work{[](std::int64_t number) { return number; }, {}});
    sim.pass(janus::seconds(1));
    CHECK(notes == std::vector<std::string>{"down error(message_lost)"});
    CHECK(sim.finish() == "");
}

TEST_CASE("messages to actors that ended or cannot be are answered with ActorDead", "[world]")
{
    Impostor other;
    auto const actor = other.sim.world.node(0).spawn<Port>();
    ActorName const ended = other.exported(actor);
    actor.stop();
    for (ActorName const& to : {ended, ActorName{1, 999, 1, {}, {}}, ActorName{2, 5, 0, {}, {}},
                                ActorName{2, 5, grain_generation | 77'777, {}, {}}}) {
        CHECK(
            other.ask({to, "wire_sample.PortMsg", janus::type_info<PortMsg>::wire.revision, {}}) ==
            "ActorDead");
    }
    CHECK(other.count(Rejected::receiver) == 4);
    CHECK(other.logged("to an actor that is gone") == 1);
}

TEST_CASE("no corrupt byte harms a node, before or after the handshake", "[world]")
{
    std::uint64_t rejected = 0;
    ActorName const grain{0, 0, 0, "world_test.Tally",
                          janus::Bytes(*janus::encode(std::tuple{1L}))};
    Hello probes = Impostor::hello();
    probes.probes = true;
    std::string data = to_frame(Impostor::hello()) + to_frame(MailboxFrame{grain, true}) +
                       to_frame(ControlFrame{grain, {GrainControl::subscribe, 1}}) +
                       to_frame(Received{});
    append_message(
        data, *janus::encode(MessageHead{grain, "wire_sample.PortMsg", 1, {ChainedCaller{grain}}}),
        "\x0A");
    for (std::string const& whole :
         {data, to_frame(probes) + to_frame(ProbeFrame{99, janus::Bytes("x")})}) {
        for (std::size_t at = 0; at < whole.size(); at += JANUS_SANITIZED ? 7 : 1) {
            std::string damaged = whole;
            damaged[at] = static_cast<char>(damaged[at] ^ (1 << at % 8));
            Impostor other; // a new peer, because a damaged `attempt` would lock the old one out
            other.say(damaged);
            rejected += other.count(Rejected::frame);
            CHECK(other.sim.world.is_stable());
        }
    }
    CHECK(rejected > 0);
}

TEST_CASE("nodes that are known only from messages take bounded memory", "[world]")
{
    Impostor other;
    std::string bytes = to_frame(Impostor::hello());
    for (std::uint64_t node = 100; node < 1'600; ++node) {
        SignalFrame frame;
        frame.from = {node, 1, 1, {}, {}};
        bytes += to_frame(frame);
    }
    other.say(bytes);
    CHECK(other.sim.world.peers(0).all().size() == 2 + 1'024);
}

TEST_CASE("nodes connect if they share a wire version, whichever side dials", "[world]")
{
    enum Way { it_dials, we_dial, it_probes };
    Way const way = GENERATE(it_dials, we_dial, it_probes);
    bool const speaks_ours = GENERATE(true, false);
    CAPTURE(way, speaks_ours);
    Hello newer = Impostor::hello();
    newer.version = Hello().version + 1;
    newer.oldest_version = speaks_ours ? Hello().version : newer.version;
    newer.probes = way == it_probes;
    Impostor other;
    if (way == we_dial) {
        other.reply(to_frame(newer));
    } else {
        other.say(to_frame(newer) + (newer.probes ? to_frame(ProbeFrame{}) : ""));
    }
    if (speaks_ours) {
        CHECK(other.heard.at(0) == (newer.probes ? FrameKind::probe : FrameKind::hello));
        CHECK(other.count(Rejected::unauthenticated) == 0);
    } else {
        CHECK(other.is_closed);
        CHECK(other.logged("wire versions 4 to 4, this node 3 to 3. Upgrade all nodes by one") ==
              1);
    }
}

TEST_CASE("a node of an unreleased wire version is refused, and disturbs no member", "[world]")
{
    Impostor other;
    Hello former = Impostor::hello();
    former.version = former.oldest_version = 2;
    former.probes = GENERATE(false, true);
    std::uint64_t const view = other.sim.world.store().membership().view;
    other.say(to_frame(former) + to_frame(ProbeFrame{view + 1, {}}));
    CHECK(other.is_closed);
    CHECK(other.heard == std::vector{FrameKind::hello});
    CHECK(other.logged("wire versions 2 to 2, this node 3 to 3") == 1);
    CHECK(other.sim.world.store().membership().view == view);
    CHECK(other.sim.world.is_stable());
}

TEST_CASE("a node of another program is detected before the first message", "[world]")
{
    Impostor other;
    other.say(to_frame(Hello{.cluster = "sim", .node = 9, .to = 1, .types = 1}) +
              to_frame(TypesFrame{}));
    CHECK(other.logged("1 of 'wire_sample.PortMsg': such messages to it fail") == 1);
}

} // namespace world_test
