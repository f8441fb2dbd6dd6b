// Decodes arbitrary bytes as a message from another node, and applies them as edits to a valid
// message. The result must be either a message or a rejection.
#include "../../runtime/wire/wire/sample_messages.hpp"
#include "../../runtime/wire/wire/two_nodes.hpp"

#include <cstdint>
#include <cstdlib>

namespace {

using namespace janus::detail;
using wire_sample::PortMsg;

void take(std::string_view bytes)
{
    two_nodes::Node node(1);
    DecodedMessage const message = decode_message(bytes, janus::type_info<PortMsg>::wire, node);
    if (message.envelope == nullptr && message.reason.empty()) {
        std::abort();
    }
    if (message.envelope != nullptr) {
        // A message that was decoded must be safe to encode again.
        (void)node.send(message.envelope);
    }
}

// Returns one valid message of each case, with values, references and replies.
std::vector<std::string> right_messages()
{
    two_nodes::Node node(2);
    Cell cell;
    wire_sample::Cargo cargo;
    cargo.map.set(janus::String("k"), {1, 2});
    cargo.deque.push_back(janus::Option<std::int64_t>(7));
    cargo.shapes.push({sample::Shape::Rect{3, janus::String("r")}});
    cargo.level = sample::Level::High;
    cargo.rights = two_versions::NewRights::All;
    cargo.chain.next = janus::Box<sample::Chain>(sample::Chain{2, {}});
    janus::ActorRef<PortMsg> const actor({&cell, 1, 5});
    two_nodes::Caller<janus::String> caller;
    janus::Reply<janus::String> const reply = caller.reply();
    two_nodes::Caller<janus::Reply<janus::String>> nested;
    return {
        node.send(make_envelope<PortMsg>(PortMsg::Load{cargo, {}, {}, {}})),
        node.send(make_envelope<PortMsg>(PortMsg::Meet{actor, {actor}})),
        node.send(make_envelope<PortMsg>(PortMsg::Answer{{reply, reply}, reply, nested.reply()}))};
}

} // namespace

extern "C" int LLVMFuzzerTestOneInput(std::uint8_t const* bytes, std::size_t size)
{
    take({reinterpret_cast<char const*>(bytes), size});
    static std::vector<std::string> const right = right_messages();
    for (std::string changed : right) {
        for (std::size_t at = 0; at + 2 < size && at < 60; at += 3) {
            std::size_t const place =
                (std::size_t{bytes[at]} << 8 | bytes[at + 1]) % changed.size();
            changed[place] = static_cast<char>(changed[place] ^ bytes[at + 2]);
            take(changed);
        }
    }
    return 0;
}
