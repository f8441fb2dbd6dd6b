#include "peer/peer_references.hpp"

#include <utility>

#include <fmt/format.h>

#include "message/grain_directory.hpp"
#include "peer/peer.hpp"

namespace janus::detail {

std::uint64_t PeerReferences::this_node() const noexcept
{
    return peers_.self();
}

ActorName PeerReferences::export_actor(Address actor)
{
    ActorName name;
    GrainDirectory* const grains = peers_.runtime().grains; // null late in the shutdown
    if (actor.is_grain() && grains != nullptr) {
        GrainName const grain = grains->name_of(actor.generation);
        name.type = String(grain.type);
        name.key = Bytes(std::string_view(grain.key));
    } else if (!actor.is_grain()) {
        name.number = actor.number;
        name.generation = actor.generation;
        name.node = peers_.home_of(actor);
        if (name.node == peers_.self()) {
            peers_.exported().add(actor);
        }
    }
    return name;
}

void PeerReferences::report_unsent_reply(std::string_view reason)
{
    peers_.runtime().warn(fmt::format("a reply cannot leave this node: {}", reason));
}

Address PeerReferences::import_actor(ActorName const& name, Protocols const& protocols)
{
    if (!name.type.is_empty()) {
        return peers_.runtime().grains->find(name.type.view(), std::string(name.key.view()),
                                             protocols);
    }
    // No actor has such a generation, and it would be mistaken for a local grain or a peer.
    if (name.number == 0 || name.generation == Peer::own_generation ||
        (name.generation & grain_generation) != 0) {
        return {};
    }
    if (name.node == peers_.self()) {
        return peers_.exported().find(name.number, name.generation, protocols);
    }
    Cell* const target = peers_.cell_for_named(name.node);
    return target != nullptr ? Address{target, name.generation, name.number} : Address{};
}

void PeerReferences::call_opened(std::uint64_t call, ReplySlot& slot)
{
    static_cast<Peer*>(peer_cell_.body)->incoming_calls().open(call, slot);
}

void PeerReferences::send_reply(std::uint64_t call, EncodedReply reply) noexcept
{
    auto const kept = std::make_shared<EncodedReply>(std::move(reply));
    post_to_peer(peer_cell_, [call, kept](Peer& peer) { peer.reply(call, std::move(*kept)); });
}

std::int64_t PeerReferences::elapsed_milliseconds() noexcept
{
    return peers_.runtime().elapsed_milliseconds();
}

} // namespace janus::detail
