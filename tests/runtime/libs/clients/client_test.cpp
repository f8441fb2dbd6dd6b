// Tests clients in the simulated network: their routes, their failover, and what a node accepts
// from them and keeps for them. tests/system/cluster/clients.py tests TLS and `janusc call`.

#include <set>

#include <catch2.hpp>

#include "../../cluster/sample_grains.hpp"
#include "activation/grain_host.hpp"
#include "client/client_frames.hpp"
#include "peer/client_peers.hpp"
#include "peer/deadlock_check.hpp"
#include "peer/peer.hpp"
#include "raw_client.hpp"
#include "roles/cluster_member.hpp"

namespace client_test {

using wire_sample::PortMsg;

// A grain that passes each `Count` on to the actor that it has met, except that it replies to a
// negative number with whether that actor is alive, and keeps the `Reply` for the number 0.
class Relay {
public:
    explicit Relay(std::int64_t) {}

    janus::Behaviour run(janus::Mailbox<PortMsg>& inbox)
    {
        std::vector<janus::Reply<std::int64_t>> kept;
        for (janus::ActorRef<PortMsg> next;;) {
            PortMsg& message = co_await inbox.next();
            if (janus::which(message) == PortMsg::Case::Meet) {
                next = janus::as<PortMsg::Meet>(message).one;
            } else if (auto& count = janus::as<PortMsg::Count>(message); count.by == 0) {
                kept.push_back(std::move(count.reply));
            } else if (count.by > 0) {
                next.send(std::move(message));
            } else {
                count.reply.send(next.is_alive() ? 1 : 0);
                kept.clear();
            }
        }
    }

    template <class Archive> void serialize(Archive&, unsigned) {}
};

} // namespace client_test

template <> struct janus::actor_traits<client_test::Relay> {
    using message = wire_sample::PortMsg;
    using key = std::tuple<std::int64_t>;
    static constexpr std::string_view name = "client_test.Relay";
};

namespace client_test {

namespace {

using namespace janus::detail;
using janus::milliseconds;
using janus::seconds;
using world_test::ask_port;
using world_test::Tally;

struct WithClients : world_test::Grains {
    explicit WithClients(std::uint64_t seed) : Grains(seed, 3) {}
    ~WithClients() { crash_clients(); }

    std::size_t connect(std::vector<std::size_t> const& gateways)
    {
        return *clients.insert(world.start_client(gateways)).first;
    }
    void isolate(std::size_t client, std::size_t node, janus::Duration time = until_healed)
    {
        world.cut(client, node, time);
        world.cut(node, client, time);
    }
    void crash_client(std::size_t client)
    {
        clients.erase(client);
        world.crash(client);
    }
    void crash_clients()
    {
        while (!clients.empty()) {
            crash_client(*clients.begin());
        }
    }
    std::string finish_all()
    {
        world.heal();
        crash_clients();
        world.run_for(seconds(10));
        return finish();
    }

    std::string ask_relay(std::size_t from, std::int64_t number)
    {
        return world.node(from).run([=] { return ask_port(janus::grain<Relay>(1), number); });
    }
    // Returns whether an ask of the client passes through the node.
    bool passes_through(std::size_t client, std::size_t node)
    {
        std::size_t pending = 0;
        Tally::pause = 2'000;
        world.after(seconds(1), [&] { pending = world.peers(node).pending_replies(); });
        ask(1, 0, client);
        Tally::pause = 0;
        world.run_for(seconds(1));
        return pending != 0;
    }
    // Returns how many peers the node has made for clients, and how many of them have a link.
    std::pair<int, int> client_peers(std::size_t node)
    {
        std::pair<int, int> counts;
        for (auto const& [id, peer] : world.peers(node).all()) {
            counts.first += is_client_id(id) ? 1 : 0;
            counts.second += is_client_id(id) && peer->is_member() ? 1 : 0;
        }
        return counts;
    }
    bool has_logged(std::string_view part) const
    {
        return std::ranges::any_of(
            log.lines(), [&](std::string const& line) { return line.find(part) != line.npos; });
    }

    std::set<std::size_t> clients;
};

janus::Behaviour ask_briefly(std::int64_t key)
{
    auto asking = janus::grain<Tally>(key).ask(PortMsg::Count{1, {}}, milliseconds(100));
    static_cast<void>(co_await asking);
}

ActorName first_tally()
{
    return {.type = "world_test.Tally",
            .key = janus::Bytes(*encode_key(std::tuple<std::int64_t>(1)))};
}

std::string message_frame(MessageHead const& head, std::string_view content = {})
{
    std::string frame;
    append_message(frame, janus::encode(head).unwrap(), content);
    return frame;
}

} // namespace

TEST_CASE("a client reaches every grain, and neither hosts one nor becomes a member", "[cluster]")
{
    WithClients sim(1);
    std::size_t const client = sim.connect({0});
    for (std::int64_t key = 0; key < 30; ++key) {
        CHECK(sim.ask(key, 1, client) == "1");
    }
    CHECK(sim.hosted(0) + sim.hosted(1) + sim.hosted(2) == 30);
    CHECK(sim.world.store().membership().members.size() == 3);
    CHECK(sim.world.node(client).run([] { return janus::cluster::nodes(); }).len() == 3);
    CHECK_THROWS_AS(janus::detail::host_of(sim.world.node(client).runtime()).store(),
                    janus::StoreError);

    auto const deposit = [] {
        return janus::ask_with_key<PortMsg>(janus::grain<Tally>(1), PortMsg::Count{2, {}},
                                            janus::String("once"));
    };
    CHECK(sim.world.node(client).run(deposit).unwrap() == 2);
    CHECK(sim.world.node(client).run(deposit).unwrap() == 2);
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a blocking ask with a key outlasts the loss of the grain's node", "[cluster]")
{
    WithClients sim(1);
    REQUIRE(sim.move(1, "node-2") == "");
    auto const grain = sim.world.node(sim.connect({0})).grain<Tally>(1);
    Tally::pause = 2'000;
    sim.world.after(seconds(1), [&] { sim.world.crash(2); });
    for (int call = 0; call < 2; ++call) {
        CHECK(janus::ask_blocking_with_key(grain, PortMsg::Count{1, {}}, "once", seconds(120))
                  .unwrap() == 1);
    }
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a client sends straight to the host if it can reach it, also after a migration",
          "[cluster]")
{
    WithClients sim(1);
    REQUIRE(sim.move(1, "node-2") == "");
    std::size_t const client = sim.connect({0});
    bool const reaches_others = GENERATE(true, false);
    if (!reaches_others) {
        sim.isolate(client, 1);
        sim.isolate(client, 2);
    }
    CHECK(sim.ask(1, 1, client) == "1");
    sim.world.run_for(seconds(3));
    CHECK(sim.passes_through(client, 0) == !reaches_others);

    REQUIRE(sim.move(1, "node-3") == "");
    CHECK(sim.ask(1, 2, client) == "2");
    sim.world.run_for(seconds(4));
    CHECK_FALSE(sim.passes_through(client, 1));
    CHECK(sim.world.node(client).run([] {
        return janus::cluster::node_of(janus::grain<Tally>(1));
    }) == janus::Option<janus::String>("node-3"));
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a client's messages arrive once and in order during migrations, resets and drains",
          "[cluster]")
{
    for (std::uint64_t seed = 1; seed <= 4; ++seed) {
        CAPTURE(seed);
        WithClients sim(seed);
        std::size_t const client = sim.connect({1});
        sim.world.run_for(seconds(2));
        // The client sends throughout, because a change of route matters only under traffic.
        constexpr std::int64_t count = 600;
        for (std::int64_t i = 0; i < count; ++i) {
            sim.world.after(milliseconds(20 * i), [&] { sim.flood(1, client, 1, 0); });
        }
        sim.world.after(seconds(3), [&] { sim.world.network().reset(); });
        for (char const* const node : {"node-2", "node-3", "node-1", "node-2"}) {
            sim.move(1, node);
            sim.world.run_for(seconds(2));
        }
        sim.world.drain(1);
        sim.world.run_for(seconds(15));
        CHECK(sim.world.living().size() == 2);
        CHECK(sim.ask(1, 0, client) == std::to_string(count));
        CHECK(sim.finish_all() == "");
    }
}

TEST_CASE("no ask of a client fails while all nodes are replaced one by one", "[cluster]")
{
    WithClients sim(GENERATE(1U, 2U));
    std::size_t const client = sim.connect({0});
    std::int64_t asked = 0;
    REQUIRE(sim.ask(1, 0, client) == "0");
    for (std::size_t old = 0; old < 3; ++old) {
        sim.world.start_another();
        REQUIRE(sim.world.run_until_stable());
        sim.world.drain(old);
        while (sim.world.living().size() > 3) {
            ++asked;
            REQUIRE(sim.ask(asked % 4, asked, client) == std::to_string((asked + 3) / 4));
        }
    }
    CHECK(sim.ask(9, 1, client) == "1");
    CHECK_FALSE(sim.has_logged("is lost"));
    CHECK(sim.finish_all() == "");
}

TEST_CASE("an ask in flight fails with NodeLost when its gateway dies, and the next one succeeds",
          "[cluster]")
{
    WithClients sim(1);
    REQUIRE(sim.move(1, "node-1") == "");
    std::size_t const client = sim.connect({1, 2});
    sim.isolate(client, 0);
    sim.isolate(client, 2, seconds(2));
    CHECK(sim.ask(1, 1, client) == "1");

    bool const with_machine = GENERATE(false, true);
    Tally::pause = 2'000;
    sim.world.after(seconds(1), [&] { sim.world.crash(1, with_machine); });
    CHECK(sim.ask(1, 2, client) == "NodeLost");
    Tally::pause = 0;
    CHECK(sim.ask(1, 0, client) == "2"); // so `maybe_executed` was right
    CHECK(janus::AskError{janus::AskError::NodeLost{}}.maybe_executed());
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a client that was cut off from all nodes reconnects, and its waiting asks succeed",
          "[cluster]")
{
    WithClients sim(1);
    std::size_t const client = sim.connect({0});
    CHECK(sim.ask(1, 1, client) == "1");
    for (std::size_t node = 0; node < 3; ++node) {
        sim.isolate(client, node, seconds(30));
    }
    sim.world.run_for(seconds(15));
    CHECK(sim.client_peers(0).second == 0);
    CHECK(sim.has_logged("no node can be reached"));
    CHECK(sim.ask(1, 2, client) == "2");
    CHECK(sim.finish_all() == "");
}

TEST_CASE("asks that a client gives up during an outage leave no routes behind", "[cluster]")
{
    WithClients sim(1);
    std::size_t const client = sim.connect({0});
    CHECK(sim.ask(1, 1, client) == "1");
    sim.world.store().cut(ModelStore::all_nodes, seconds(3), ModelStore::Reach::ignored);
    for (std::int64_t key = 2; key < 1'500; ++key) {
        start_function(sim.world.node(client).runtime(), ask_briefly(key), true);
    }
    sim.world.run_for(seconds(2));
    constexpr std::int64_t sent_requests = 3 * 256; // one for each permit of a node
    CHECK(host_of(sim.world.node(client).runtime()).cell_count() <= sent_requests + 1);
    sim.world.run_for(seconds(5));
    CHECK(sim.world.store().rows().size() <= sent_requests + 20);
    CHECK(sim.ask(1'499, 1, client) == "1");
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a grain sends to a client's actor, but never to that of a later client", "[cluster]")
{
    WithClients sim(1);
    std::size_t const first = sim.connect({0});
    auto const port = sim.world.node(first).spawn<world_test::Port>();
    sim.world.node(first).grain<Relay>(1).send(PortMsg::Meet{port, {}});
    CHECK(sim.ask_relay(first, 3) == "6");
    CHECK(sim.ask_relay(2, 4) == "8");
    CHECK(sim.ask_relay(0, -1) == "1");

    sim.crash_client(first);
    sim.world.run_for(seconds(8));
    std::size_t const second = sim.connect({0});
    auto const same_number = sim.world.node(second).spawn<world_test::Port>();
    REQUIRE(same_number.address().number == port.address().number);
    sim.world.node(second).grain<Relay>(2).send(PortMsg::Meet{same_number, {}});
    sim.world.run_for(seconds(2));
    CHECK(sim.ask_relay(0, -1) == "0");
    CHECK(sim.ask_relay(0, 5) == "NodeLost");
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a node reuses the peer of a client, unless a reply for that client is still held",
          "[cluster]")
{
    WithClients sim(1);
    REQUIRE(sim.world.node(0)
                .run([] { return janus::cluster::migrate(janus::grain<Relay>(1), "node-1"); })
                .is_ok());
    auto const visit = [&](std::int64_t number) {
        std::size_t const client = sim.connect({0});
        sim.isolate(client, 1);
        sim.isolate(client, 2);
        auto const grain = sim.world.node(client).grain<Relay>(1);
        CHECK(grain.ask_blocking(PortMsg::Count{number, {}}, seconds(3)).is_ok() == (number != 0));
        CHECK(sim.client_peers(0).second == 1);
        sim.world.node(client).stop();
        CHECK(sim.client_peers(0).second == 0);
        CHECK(sim.world.node(client).exit_code() == 0);
        sim.crash_client(client);
    };
    for (int i = 0; i < 5; ++i) {
        visit(-1);
    }
    CHECK(sim.client_peers(0).first == 1);
    visit(0);
    visit(-1); // the grain now drops the reply that it has kept
    visit(-1);
    CHECK(sim.client_peers(0).first == 2);
    CHECK(sim.finish_all() == "");
}

TEST_CASE("what a client cannot do fails with the reason", "[cluster]")
{
    WithClients sim(1);
    std::size_t const client = sim.connect({0});
    janus::ActorSystem& system = sim.world.node(client);
    std::vector<std::string> notes;
    system.spawn<world_test::Port>(&notes).send(PortMsg::Meet{system.grain<Tally>(1), {}});
    sim.world.run_for(seconds(2));
    REQUIRE(notes.size() == 1);
    CHECK_THAT(notes[0], Catch::Matchers::ContainsSubstring("not_on_client"));
    CHECK(sim.has_logged("a client can only send to a grain"));

    auto const moved =
        system.run([] { return janus::cluster::migrate(janus::grain<Tally>(1), "node-1"); });
    CHECK(moved.error().name() == "not_on_client");
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a node drops a client that sends anything outside the allow-list", "[cluster]")
{
    WithClients sim(1);
    std::set<FrameKind> const allowed{
        FrameKind::reply,         FrameKind::cancel,         FrameKind::watch,
        FrameKind::ended,         FrameKind::piece,          FrameKind::message,
        FrameKind::client_locate, FrameKind::client_release, FrameKind::client_describe,
        FrameKind::client_find,   FrameKind::withdrawal,     FrameKind::call_check,
        FrameKind::ack_request};
    std::vector<std::string> frames;
    // The range includes kinds that do not exist yet.
    for (auto kind = static_cast<int>(FrameKind::message); kind < 40; ++kind) {
        if (!allowed.contains(static_cast<FrameKind>(kind))) {
            frames.push_back(framed(static_cast<FrameKind>(kind), ""));
        }
    }
    ActorName const own{client_id_bit | 7, 1, 1, {}, {}};
    for (auto const what :
         {SignalFrame::What::kill, SignalFrame::What::stop, SignalFrame::What::link}) {
        frames.push_back(
            to_frame(SignalFrame{static_cast<std::uint8_t>(what), first_tally(), own, 0, {}}));
    }
    std::string const command = to_frame(ControlFrame{first_tally(), {GrainControl::activate}});
    frames.push_back(command);
    frames.push_back(framed(FrameKind::piece, command));
    frames.push_back(to_frame(MailboxFrame{first_tally(), MailboxFrame::full}));
    frames.push_back(message_frame({first_tally(), "wire_sample.PortMsg", 1, {}, true}));
    frames.push_back(message_frame({first_tally(), "@PostDelivery", 1, {}}));

    for (std::string const& frame : frames) {
        CAPTURE(static_cast<int>(frame[4]));
        RawClient client(sim);
        client.write(to_frame(DescribeFrame{}));
        REQUIRE_FALSE(client.has_ended);
        client.write(frame);
        CHECK(client.has_ended);
    }
    CHECK(sim.has_logged("which only nodes may send"));
    CHECK(sim.hosted(0) + sim.hosted(1) + sim.hosted(2) == 0);
    CHECK(sim.finish_all() == "");
}

TEST_CASE("a client's deadlock check counts as an open request until its reply", "[cluster]")
{
    WithClients sim(1);
    RawClient const client(sim);
    auto const open_requests_after = [&](std::vector<std::size_t> const& key_sizes) {
        std::size_t count = 0;
        sim.world.peers(0).directory().for_each([&](PeerDirectory::Entry const& entry) {
            entry.handle.post([&](Peer& peer) {
                for (std::size_t const size : key_sizes) {
                    CallCheckFrame frame;
                    frame.waiting.key = janus::Bytes(std::string(size, 'x'));
                    if (peer.context().serves_client()) {
                        on_call_check(peer, frame);
                    }
                }
                count += peer.context().references.open_requests();
            });
        });
        sim.world.run_for(milliseconds(500));
        return count;
    };
    CHECK(open_requests_after({0, 0}) == 2);
    CHECK(open_requests_after({5'120}) == 11);
    CHECK(open_requests_after({}) == 0);
}

TEST_CASE("a client of another version or cluster is told why it is refused", "[cluster]")
{
    WithClients sim(1);
    NodeId const id = client_id_bit | 7;
    CHECK_THAT(
        RawClient(sim, {.version = 9, .oldest_version = 8, .cluster = "", .node = id, .link = 1})
            .handshake.refusal.to_std(),
        Catch::Matchers::ContainsSubstring(
            "the client supports the wire versions 8 to 9, and the node 3 to 3"));
    CHECK_THAT(
        RawClient(sim, {.cluster = "other", .node = id, .link = 1}).handshake.refusal.to_std(),
        Catch::Matchers::ContainsSubstring("wants the cluster 'other'"));
    CHECK(RawClient(sim, {.cluster = "", .node = id, .link = 1, .resumes = true})
              .handshake.has_expired);
    CHECK(sim.client_peers(0).first == 0);
}

// Behind a load balancer, a second connection may never lead to the same node.
TEST_CASE("a client opens its link on the connection on which it has asked for the node",
          "[cluster]")
{
    WithClients sim(1);
    NodeId const id = client_id_bit | 7;
    RawClient client(sim, {.cluster = "", .node = id});
    REQUIRE_FALSE(client.has_ended);
    client.write(
        to_frame(Hello{.cluster = "", .node = id, .to = client.handshake.node, .link = 1}));
    CHECK(sim.client_peers(0).second == 1);
}

TEST_CASE("a node drops a client that ignores a full mailbox", "[cluster]")
{
    WithClients sim(1);
    REQUIRE(sim.move(1, "node-1") == "");
    sim.flood(1, 0, 1, 600'000); // the grain takes no further message
    // A client's own route would obey the node, so the messages go straight to its peer.
    std::size_t const client = sim.connect({0});
    sim.world.run_for(seconds(2));
    Address there = sim.world.node(client).grain<Tally>(1).address();
    there.cell =
        &client_of(sim.world.node(client).runtime())->peers().cell_for(sim.world.peers(0).self());

    PortMsg::Load large;
    large.cargo.raw = janus::Bytes(std::string(std::size_t{8} << 20, 'x'));
    std::size_t sent = 0;
    for (; !is_node_lost(there) && sent < 4 * max_client_bytes;
         sent += large.cargo.raw.view().size()) {
        post(there, make_envelope<PortMsg>(large));
        sim.world.run_for(seconds(3));
    }
    CHECK(sent > max_client_bytes);
    CHECK(sent < 2 * max_client_bytes);
    CHECK(sim.has_logged("to a mailbox that is full"));
    sim.crash_clients();
    sim.world.crash(0); // so that the grain never handles these messages
}

} // namespace client_test
