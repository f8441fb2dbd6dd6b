#include "peer/deadlock_check.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/scheduler/current.hpp>

#include "message/call_chain.hpp"
#include "message/mailbox/waiting_requests.hpp"
#include "peer/client_rules.hpp"
#include "peer/peer.hpp"
#include "peer/peers.hpp"
#include "peer/remote_chain.hpp"

namespace janus::detail {

namespace {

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
        if (CallOrigin const* const origin = origin_in(*link)) {
            check.questions.push_back(
                {*origin->peer, {.call = origin->call, .is_to_caller = true, .waiting = waiting}});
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
                return count_answer(*check, false);
            }
            frame.number = peer.context().peers.new_number();
            peer.calls().frames().open<CallCheckFrame>(
                frame.number, check_timeout, [check](Result<CallCheckFrame> const& reply) {
                    count_answer(*check, reply.is_ok() && reply->is_confirmed);
                });
            peer.queue().send_after_all(BulkLane::unordered, to_frame(frame));
        });
    }
    count_answer(*check, true);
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
    EffectBuffer* const effects = std::exchange(current().effects, nullptr);
    request.operations->fail(request, AskError{AskError::Deadlock{cycle_text(request, to)}});
    current().effects = effects;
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
        if (SharedRequest slot = peer.calls().incoming().find(frame.call)) {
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
        auto const is_unused = [](SharedRequest const& slot) {
            return slot->has_reply() && slot->is_unused;
        };
        bool const has_no_reply =
            are_awaited(slots) || (!frame.is_to_caller && is_unused(slots.front()));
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
