// Encodes a published message once for all nodes, and decodes it for the members on a node.
#include "group/group_frames.hpp"

#include <fmt/format.h>

#include "message/dead_letter.hpp"
#include "peer/peer_directory.hpp"
#include "peer/peers.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

namespace {

// Names actors in a way that is valid on every node. A `Reply` leads nowhere, because a publication
// has many receivers.
struct PublicationReferences final : ReferenceTable {
    PeerHandle const no_peer{};
    PeerReferences names;

    explicit PublicationReferences(Peers& peers) : names(peers, peers.self(), no_peer) {}
    std::uint64_t this_node() const noexcept override { return names.this_node(); }
    ActorName export_actor(Address actor) override { return names.name_of(actor); }
    std::uint64_t new_call() override { return names.new_call(); }
    void report_unsent_reply(std::string_view) override {}
    Address import_actor(ActorName const& name, Protocols const& protocols) override
    {
        return names.import_actor(name, protocols);
    }
    void send_reply(std::uint64_t, EncodedReply) noexcept override {}
    std::int64_t elapsed_milliseconds() noexcept override { return names.elapsed_milliseconds(); }
};

std::shared_ptr<Envelope> share_envelope(Envelope* message)
{
    return {message, [](Envelope* envelope) {
                envelope->operations->destroy(envelope->payload());
                free_envelope(envelope);
            }};
}

} // namespace

Publication to_publication(Envelope* message, Runtime& runtime, Peers* peers)
{
    auto original = share_envelope(message);
    if (peers == nullptr) {
        return {.original = std::move(original)};
    }
    PublicationReferences references(*peers);
    EncodedMessage const encoded = encode_message(*message, references);
    if (encoded.type != nullptr && encoded.calls.empty()) {
        return {/*dropped=*/false, encoded.type->revision, Bytes(std::string_view(encoded.bytes))};
    }
    PayloadOperations const& type = *message->operations;
    runtime.warn(fmt::format("{} cannot be published in a cluster: {}",
                             message_text(type.type_name, type.case_name(message->payload())),
                             encoded.type == nullptr ? encoded.reason : "it holds a `Reply`"));
    return {.dropped = true};
}

std::shared_ptr<Envelope> from_publication(Publication const& publication,
                                           PayloadOperations const& type, Runtime& runtime,
                                           Peers* peers)
{
    if (publication.dropped ||
        (publication.original && publication.original->operations == &type)) {
        return publication.original;
    }
    DecodedMessage decoded{nullptr, "has another type or revision"};
    if (peers != nullptr && type.wire != nullptr && type.wire->revision == publication.revision) {
        PublicationReferences references(*peers);
        decoded = decode_message(publication.content.view(), *type.wire, references);
    }
    if (decoded.envelope == nullptr) {
        runtime.warn(fmt::format("a published {} cannot be read, so the members get `Gap`: {}",
                                 message_text(type.type_name, {}), decoded.reason));
        return nullptr;
    }
    return share_envelope(decoded.envelope);
}

} // namespace janus::detail
