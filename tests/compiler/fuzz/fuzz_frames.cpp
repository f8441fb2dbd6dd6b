// Sends arbitrary bytes to the port of a node. The first byte selects the sender: an
// unauthenticated peer, or a member that has completed the handshake. The input may also describe
// edits of real frames, because random bytes would rarely contain a valid field tag.

#include <cstdlib>

#include "../../runtime/cluster/workload.hpp"
#include "peer/frames.hpp"

namespace {

using namespace janus::detail;

std::string conversation(ActorName const& actor)
{
    ActorName const there{9, 1, 1, {}, {}};
    std::string message;
    append_message(
        message,
        *janus::encode(MessageHead{actor, "wire_sample.PortMsg", 1, {ChainedCaller{there}}}),
        "\x0A");
    return to_frame(ProbeFrame{1, janus::Bytes(MembershipView{1, {}, {Member{}}}.document())}) +
           message + to_frame(MailboxFrame{actor, true}) +
           to_frame(ControlFrame{actor, {GrainControl::subscribe, 1}}) +
           to_frame(ControlFrame{actor, {GrainControl::offer, 1}}) +
           to_frame(SignalFrame{1, actor, there, 1, {}}) + to_frame(ReplyFrame{}) +
           to_frame(CancelFrame{}) + to_frame(TypesFrame{}) + framed(FrameKind::piece, message) +
           to_frame(Received{});
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* data, std::size_t size)
{
    if (size == 0) {
        return 0;
    }
    enum Mode { says_hello = 1, probes = 2, edits = 4, to_grain = 8 };
    world_test::Cluster sim(1);
    sim.world.peers(0).joined(9, "nowhere");
    Address const port = sim.world.node(0).spawn<world_test::Port>().address();
    sim.world.peers(0).exported().add(port);
    std::string const hello =
        to_frame(Hello{.cluster = "sim", .node = 9, .to = 1, .probes = (data[0] & probes) != 0});
    std::string bytes(data + 1, data + size);
    if (data[0] & edits) {
        janus::Bytes const key(*janus::encode(std::tuple{1L}));
        bytes = hello + conversation(data[0] & to_grain
                                         ? ActorName{0, 0, 0, "world_test.Tally", key}
                                         : ActorName{1, port.number, port.generation, {}, {}});
        for (std::size_t i = 1; i + 2 < std::min<std::size_t>(size, 25); i += 3) {
            bytes[(data[i] * 256U + data[i + 1]) % bytes.size()] = static_cast<char>(data[i + 2]);
        }
    }
    std::unique_ptr<Stream> stream;
    sim.world.network().open(8)->connect("node-1", [&](std::unique_ptr<Stream> made, bool) {
        stream = std::move(made);
        stream->write(data[0] & says_hello ? hello + bytes : bytes);
    });
    sim.pass(janus::seconds(1));
    sim.world.peers(0).lost(9);
    auto const ask = [] {
        return world_test::ask_port(janus::grain<world_test::Tally>(1'000'000), 1);
    };
    if (sim.world.node(0).run(ask) != "1") {
        std::abort();
    }
    return 0;
}
