#include "group/group_codec.hpp"

#include <fmt/format.h>

#include "message/dead_letter.hpp"
#include "peer/peers.hpp"
#include "wire/message_codec.hpp"

namespace janus::detail {

namespace {

// Names actors in a way that is valid on every node. A `Reply` leads nowhere, because a publication
// has many receivers.
class GroupReferences final : public ReferenceTable {
public:
    explicit GroupReferences(Peers& peers) : names_(peers, peers.self(), no_peer_) {}

    std::uint64_t this_node() const noexcept override { return names_.this_node(); }
    ActorName export_actor(Address actor) override { return names_.name_of(actor); }
    std::uint64_t new_call() override { return names_.new_call(); }
    void report_unsent_reply(std::string_view) override {}
    Address import_actor(ActorName const& name, Protocols const& protocols) override
    {
        return names_.import_actor(name, protocols);
    }
    void send_reply(std::uint64_t, EncodedReply) noexcept override {}
    std::int64_t elapsed_milliseconds() noexcept override { return names_.elapsed_milliseconds(); }

private:
    PeerHandle const no_peer_{};
    PeerReferences names_;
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
    std::shared_ptr<Envelope> original = share_envelope(message);
    if (peers == nullptr) {
        return {.original = std::move(original)};
    }
    GroupReferences references(*peers);
    EncodedMessage const encoded = encode_message(*message, references);
    if (encoded.type == nullptr || !encoded.calls.empty()) {
        PayloadOperations const& type = *message->operations;
        runtime.warn(fmt::format("{} cannot be published in a cluster: {}",
                                 message_text(type.type_name, type.case_name(message->payload())),
                                 encoded.type == nullptr ? encoded.reason : "it holds a `Reply`"));
        return Publication::dropped();
    }
    return {.revision = encoded.type->revision, .content = Bytes(std::string_view(encoded.bytes))};
}

std::shared_ptr<Envelope> from_publication(Publication const& publication,
                                           PayloadOperations const& type, Runtime& runtime,
                                           Peers* peers)
{
    if (publication.is_dropped) {
        return nullptr;
    }
    if (publication.original != nullptr && publication.original->operations == &type) {
        return publication.original;
    }
    DecodedMessage decoded{nullptr, "has another type or revision"};
    if (peers != nullptr && type.wire != nullptr && type.wire->revision == publication.revision) {
        GroupReferences references(*peers);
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
