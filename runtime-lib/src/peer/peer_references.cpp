#include "peer/peer_references.hpp"

#include <utility>

#include <fmt/format.h>

#include "message/grain_directory.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

bool is_local_plain_actor(Address actor) noexcept
{
    return !actor.is_grain() && !is_elsewhere(actor);
}

} // namespace

std::uint64_t PeerReferences::this_node() const noexcept
{
    return peers_.self();
}

ActorName PeerReferences::identify(Address actor) const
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
    }
    return name;
}

ActorName PeerReferences::name_of(Address actor)
{
    if (is_local_plain_actor(actor)) {
        peers_.exported().add(actor);
    }
    return identify(actor);
}

ActorName PeerReferences::export_actor(Address actor)
{
    report_end_of(actor);
    return identify(actor);
}

void PeerReferences::report_end_of(Address actor)
{
    if (is_local_plain_actor(actor) && !peers_.exported().add_for(actor, node_)) {
        send_ended(actor);
    }
}

void PeerReferences::send_ended(Address actor) const
{
    EndedFrame const frame{{peers_.self(), actor.number, actor.generation, {}, {}}};
    handle_.post([frame](Peer& peer) {
        if (peer.is_member()) {
            peer.queue().send(frame);
        }
    });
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
    if (name.number == 0 || name.generation == peer_generation ||
        (name.generation & grain_generation) != 0) {
        return {};
    }
    if (name.node == peers_.self()) {
        return peers_.exported().find(name.number, name.generation, protocols);
    }
    PeerDirectory::Entry const* const home = peers_.directory().of_named(name.node);
    return home != nullptr ? Address{home->handle.cell, name.generation, name.number} : Address{};
}

void PeerReferences::call_opened(std::uint64_t call, ReplySlot& slot)
{
    handle_.peer->calls().incoming().open(call, slot);
}

void PeerReferences::send_reply(std::uint64_t call, EncodedReply reply) noexcept
{
    handle_.post([call, reply = std::move(reply)](Peer& peer) mutable {
        peer.send_reply(call, std::move(reply));
    });
}

std::int64_t PeerReferences::elapsed_milliseconds() noexcept
{
    return peers_.runtime().elapsed_milliseconds();
}

} // namespace janus::detail
