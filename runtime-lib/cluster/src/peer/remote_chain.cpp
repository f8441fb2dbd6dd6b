#include "peer/remote_chain.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>

#include "message/call_chain.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t max_chain_length = 64; // a longer cycle ends by a timeout

// A caller on another node.
struct RemoteLink final : ReplySlot {
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<RemoteLink*>(slot); }
    static constexpr ReplyOperations own_operations{nullptr, &destroy, false};

    explicit RemoteLink(ChainedCaller const& its_caller)
        : ReplySlot(own_operations), caller(its_caller)
    {
        is_post = caller.is_post;
        is_sender_stalled = caller.is_post && caller.is_sender_stalled;
    }

    ChainedCaller caller;
    CallOrigin origin; // set only in the most recent link of a received chain
};

std::optional<ChainedCaller> caller_of(ReplySlot const& link, PeerReferences& table)
{
    if (link.operations == &RemoteLink::own_operations) {
        return static_cast<RemoteLink const&>(link).caller;
    }
    if (link.is_post) {
        return ChainedCaller{.is_post = true, .is_sender_stalled = link.is_sender_stalled};
    }
    if (link.waiter == nullptr || link.waiter->kind.load()->protocols == nullptr) {
        return std::nullopt;
    }
    Address const actor = address_of(*link.waiter);
    if (actor.generation != link.waiter_generation) {
        return std::nullopt;
    }
    ChainedCaller caller{table.name_of(actor)};
    caller.actor.node = table.this_node();
    return caller;
}

// Returns the request through which the chain of a caller on this node has left, if it is open.
SharedRequest find_departed_request(ChainedCaller const& caller, PeerContext const& context)
{
    Peers& peers = context.peers;
    PeerDirectory::Entry const* callee = nullptr;
    if (!is_client_id(caller.callee)) {
        callee = peers.directory().find(caller.callee);
    } else if (Cell const* const cell = peers.clients().find_actor(caller.callee, 0, false).cell) {
        callee = &peers.directory().of(*cell);
    }
    return callee != nullptr ? callee->handle.peer->calls().find_open(caller.call)
                             : SharedRequest();
}

} // namespace

List<ChainedCaller> export_callers(ReplySlot const& request, PeerReferences& table)
{
    List<ChainedCaller> callers;
    for (ReplySlot const* link = &request;
         link != nullptr && is_awaited(*link) && callers.len() < max_chain_length;
         link = link->parent) {
        if (std::optional<ChainedCaller> caller = caller_of(*link, table)) {
            callers.push(*std::move(caller));
        }
    }
    return callers;
}

// The chain is built from its oldest caller on.
void import_callers(ReplySlot& request, List<ChainedCaller> const& callers,
                    std::span<ValueReader::Call const> calls, PeerContext const& context)
{
    auto const own_call = std::ranges::find(calls, &request, &ValueReader::Call::slot);
    JANUS_ASSERT(request.parent == nullptr && own_call != calls.end());
    std::int64_t count = 0;
    for (; count < std::min(callers.len(), max_chain_length); ++count) {
        if (callers[count].actor.node == context.self) {
            request.parent = find_departed_request(callers[count], context).release();
            break;
        }
    }
    auto const add_link = [&](ChainedCaller const& caller) {
        auto* const link = new RemoteLink(caller);
        if (link->caller.call == 0) {
            link->caller.callee = context.self;
            link->caller.call = own_call->number;
        }
        link->parent = std::exchange(request.parent, link);
    };
    if (count == 0 && request.parent != nullptr) {
        add_link({}); // stands for the node that has passed the request on
    }
    while (count-- > 0) {
        add_link(callers[count]);
    }
    if (request.parent != nullptr) {
        static_cast<RemoteLink*>(request.parent)->origin = {&context.handle, own_call->number};
    }
}

CallOrigin const* origin_in(ReplySlot const& link) noexcept
{
    return link.operations == &RemoteLink::own_operations
               ? &static_cast<RemoteLink const&>(link).origin
               : nullptr;
}

bool is_remote_caller(Address actor, ReplySlot const& request, Peers const& peers)
{
    auto const is_named = [&](ActorName const& name) {
        GrainDirectory* const grains = peers.runtime().grains; // null late in the shutdown
        if (!actor.is_grain()) {
            return name.number == actor.number && name.node == peers.home_of(actor);
        }
        if (name.type.is_empty() || grains == nullptr) {
            return false;
        }
        GrainName const grain = grains->name_of(actor.generation);
        return name.type.view() == grain.type && name.key.view() == grain.key;
    };
    for (ReplySlot const* link = &request; link != nullptr && is_awaited(*link);
         link = link->parent) {
        if (link->operations == &RemoteLink::own_operations &&
            is_named(static_cast<RemoteLink const*>(link)->caller.actor)) {
            return true;
        }
    }
    return false;
}

} // namespace janus::detail
