// The first half of this file copies a request's chain of callers between nodes. The second half
// asks the nodes of a suspected cycle whether all its calls are still waiting.

#include "peer/deadlock_check.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/call_chain.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/receiving.hpp"
#include "peer/client_peers.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

namespace {

// -- call chains across nodes

constexpr std::int64_t max_chain_length = 64; // a longer cycle ends by a timeout

// The call with which a request has reached this node.
struct CallOrigin {
    PeerHandle const* peer = nullptr;
    std::uint64_t call = 0;
};

// A caller on another node.
struct RemoteLink final : ReplySlot {
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<RemoteLink*>(slot); }
    static constexpr ReplyOperations own_operations{
        .fail = nullptr, .destroy = &destroy, .is_request = false};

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
    } else if (Cell const* const cell =
                   peers.clients()
                       .find_actor(caller.callee, /*number=*/0, /*expects_client=*/false)
                       .cell) {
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
    // Count the callers on other nodes, up to the first caller on this node. From there on, the
    // chain continues with this node's real slots.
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

// -- the check of a cycle

namespace {

// A question without a reply in this time refutes the deadlock, so the ask ends by its own timeout.
constexpr Duration check_timeout = seconds(5);

// The part of a check that one node does.
struct ChainCheck {
    struct Question {
        PeerHandle peer;
        CallCheckFrame frame;
    };

    std::vector<SharedRequest> slots;
    std::vector<Question> questions;
    std::function<void(bool is_confirmed)> done;
    std::atomic<std::size_t> unanswered{0};
    std::atomic<bool> is_refuted{false};
};

ActorName caller_for_check(ReplySlot const& request, Peers const& peers)
{
    return {peers.self(), address_of(*request.waiter).number, request.waiter_generation, {}, {}};
}

// Adds the part of the chain that is on this node, from `request` up to the waiting actor.
void add_callers(ChainCheck& check, ReplySlot& request, ActorName const& waiting, Peers& peers)
{
    for (ReplySlot* link = &request; link != nullptr; link = link->parent) {
        if (link->operations == &RemoteLink::own_operations) {
            CallOrigin const& origin = static_cast<RemoteLink const*>(link)->origin;
            check.questions.push_back(
                {*origin.peer, {.call = origin.call, .is_to_caller = true, .waiting = waiting}});
            return;
        }
        check.slots.push_back(share(*link));
        if (link->waiter != nullptr && caller_for_check(*link, peers) == waiting) {
            return;
        }
    }
    check.is_refuted = true;
}

// Adds the copies of the slots' `Reply` values that other nodes hold.
void add_holders(ChainCheck& check, Peers& peers)
{
    peers.directory().for_each([&](PeerDirectory::Entry const& entry) {
        for (std::uint64_t const call : entry.handle.peer->calls().find_calls(check.slots)) {
            check.questions.push_back({entry.handle, {.call = call}});
        }
    });
}

void count_answer(ChainCheck& check, bool is_confirmed)
{
    if (!is_confirmed) {
        check.is_refuted = true;
    }
    if (--check.unanswered == 0) {
        check.done(!check.is_refuted);
    }
}

// A question must not overtake the message that carries its call.
void ask_other_nodes(std::shared_ptr<ChainCheck> const& check)
{
    check->unanswered = check->questions.size() + 1;
    for (ChainCheck::Question const& question : check->questions) {
        question.peer.post([check, frame = question.frame](Peer& peer) mutable {
            if (!peer.is_member()) {
                return count_answer(*check, /*is_confirmed=*/false);
            }
            frame.number = peer.context().peers.new_number();
            peer.calls().frames().open<CallCheckFrame>(
                frame.number, check_timeout, [check](Result<CallCheckFrame> const& reply) {
                    count_answer(*check, reply.is_ok() && reply->is_confirmed);
                });
            peer.queue().send_after_all(BulkLane::unordered, to_frame(frame));
        });
    }
    count_answer(*check, /*is_confirmed=*/true);
}

bool are_awaited(std::vector<SharedRequest> const& slots)
{
    return std::ranges::all_of(slots, [](SharedRequest const& slot) { return is_awaited(*slot); });
}

// Fails the request unless its handler may have started. Call it in the receiver's turn. A part of
// a grain takes the runtime's requests from the mailbox without marking them as executed, and the
// commit of a local sender may still hold any request back.
void fail_with_deadlock(Cell& receiver, ReplySlot& request, bool is_for_runtime)
{
    Address const to = address_of(receiver);
    bool const has_not_started =
        (!is_for_runtime && !request.maybe_executed.load()) ||
        find_waiting_request(receiver, [&](ReplySlot const& one) { return &one == &request; });
    if (!has_not_started || !is_awaited(request) || !closes_cycle(request, to)) {
        return;
    }
    {
        WithoutCommit const at_once;
        request.operations->fail(request, AskError{AskError::Deadlock{cycle_text(request, to)}});
    }
    abandon(request);
}

} // namespace

bool try_check_cycle(Peers& peers, Address to, Envelope const& request)
{
    ReplySlot& slot = *request_slot(request.slot);
    ReplySlot const* first = &slot;
    while (!was_made_by(*first, to)) {
        first = first->parent;
    }
    auto const check = std::make_shared<ChainCheck>();
    add_callers(*check, slot, caller_for_check(*first, peers), peers);
    add_holders(*check, peers);
    if (check->questions.empty() && are_awaited(check->slots)) {
        return false;
    }
    check->done = [to, &slot, is_for_runtime = request.operations->is_for_runtime](bool is_proven) {
        if (is_proven) {
            auto const kept = std::make_shared<SharedRequest>(share(slot));
            post_call(to, make_call([kept, is_for_runtime](Cell& cell) {
                          fail_with_deadlock(cell, **kept, is_for_runtime);
                      }));
        }
    };
    ask_other_nodes(check);
    return true;
}

// A holder whose call has ended confirms, because the call may have ended unused. If it had a
// reply, then that reaches the caller's slot before the confirmation does.
void on_call_check(Peer& peer, CallCheckFrame const& frame)
{
    if (frame.is_reply) {
        return peer.calls().frames().on_reply(frame);
    }
    auto const check = std::make_shared<ChainCheck>();
    Peers& peers = peer.context().peers;
    if (!frame.is_to_caller) {
        if (SharedRequest slot = peer.calls().find_incoming(frame.call)) {
            check->slots.push_back(std::move(slot));
        }
    } else if (SharedRequest const slot = peer.calls().find_open(frame.call)) {
        add_callers(*check, *slot, frame.waiting, peers);
    } else {
        check->is_refuted = true;
    }
    if (!check->slots.empty()) {
        add_holders(*check, peers);
    }
    std::size_t const weight = peer.context().serves_client()
                                   ? weight_of_request(frame.waiting.type, frame.waiting.key)
                                   : 0;
    peer.context().references.request_opened(weight);
    check->done = [asker = peer.context().handle, &slots = check->slots, frame,
                   weight](bool is_confirmed) {
        auto const was_dropped = [](SharedRequest const& slot) {
            return slot->has_reply() && slot->was_dropped_without_reply;
        };
        bool const has_no_reply =
            are_awaited(slots) || (!frame.is_to_caller && was_dropped(slots.front()));
        CallCheckFrame const reply{
            .number = frame.number, .is_reply = true, .is_confirmed = is_confirmed && has_no_reply};
        asker.post([reply, weight](Peer& own) {
            if (own.is_member()) {
                own.queue().send_after_all(BulkLane::unordered, to_frame(reply));
            }
            own.context().references.request_closed(weight);
        });
    };
    ask_other_nodes(check);
}

} // namespace janus::detail
