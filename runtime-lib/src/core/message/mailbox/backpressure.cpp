#include "message/mailbox/backpressure.hpp"

#include <janus/detail/message/actor_kind.hpp>

#include "message/actor_life.hpp"
#include "message/call_chain.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/exposed_requests.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/node_directory.hpp"
#include "message/remote_actors.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

bool is_waited_for(Cell const& cell) noexcept
{
    return cell.backpressure.load(std::memory_order_seq_cst);
}

// Waking all senders for one free place would be wasteful, and the same sender would always win.
bool is_half_empty(Cell const& cell) noexcept
{
    MailboxLimits const& limits = cell.kind.load(std::memory_order_relaxed)->limits;
    auto const is_low = [&limits](Level level) {
        return messages_of(level) <= limits.messages / 2 && weight_of(level) <= limits.weight / 2;
    };
    if (exposed_requests_of(cell) != nullptr) [[unlikely]] {
        return is_low(limited_level(cell, inbox_level(cell.inbox.load(std::memory_order_acquire))));
    }
    // The newest envelope is in its sender's cache, so read it only if it affects the result.
    Level const taken = cell.backlog.load(std::memory_order_relaxed);
    return is_low(taken) && is_low(taken + inbox_level(cell.inbox.load(std::memory_order_acquire)));
}

// Returns the present address of the receiver if it makes senders wait, or else an empty address.
Address if_full(Address to) noexcept
{
    if (is_elsewhere(to)) {
        return has_capacity(to) ? Address{} : to;
    }
    if (to.is_grain() && to.cell->generation.load(std::memory_order_acquire) != to.generation) {
        to = present_address(to);
    }
    bool const is_full =
        to.cell != nullptr && !has_capacity(to) &&
        to.cell->kind.load(std::memory_order_relaxed)->limits.policy == MailboxPolicy::suspend;
    return is_full ? to : Address{};
}

// Returns whether the sender's mailbox holds a request for which `caller` waits. Call it in the
// sender's turn.
bool holds_request_of(Cell const& sender, Address caller) noexcept
{
    RemoteActors* const remote = sender.runtime->remote_actors;
    auto const has_request = [&](Envelope const* envelope, Envelope const* end) {
        for (; envelope != end; envelope = envelope->next) {
            ReplySlot const* const request = request_slot(envelope->slot);
            if (request != nullptr && request->operations->is_request && !request->is_abandoned() &&
                (closes_cycle(*request, caller) ||
                 (remote != nullptr && remote->waits_for(caller, *request)))) {
                return true;
            }
        }
        return false;
    };
    // Other senders remove envelopes from the inbox of a mailbox that drops its oldest messages.
    bool const owns_inbox =
        sender.kind.load(std::memory_order_relaxed)->limits.policy != MailboxPolicy::drop_oldest;
    return has_request(sender.queue, nullptr) ||
           (owns_inbox && has_request(newest(sender.inbox.load()), sender.in_place));
}

// Returns whether the target cannot gain capacity before the sender has replied to a request. The
// sender sets its flag and then reads its mailbox, and a caller does the opposite, so at least one
// of them notices the other.
bool owes_reply(Cell& sender, Address target) noexcept
{
    constexpr int max_stages = 16; // ends the search in a cycle of paused actors
    if ((sender.idleness.fetch_or(may_be_paused) & was_asked) == 0) {
        return false;
    }
    for (int stage = 0; stage < max_stages && target.cell != nullptr; ++stage) {
        if (holds_request_of(sender, target)) {
            return true;
        }
        Cell* const next =
            is_elsewhere(target) ? nullptr : sender.runtime->awaited_by(*target.cell);
        target = next != nullptr && !is_elsewhere({next}) ? address_of(*next) : Address{};
    }
    return false;
}

} // namespace

bool has_capacity(Address address, Level more) noexcept
{
    Cell const& cell = *address.cell;
    if (is_elsewhere(address)) [[unlikely]] {
        return cell.runtime->remote_actors->has_capacity(address);
    }
    if (cell.runtime->congested_store.load() != nullptr && !address.is_grain() &&
        cell.runtime->grains->is_congested_store(cell)) [[unlikely]] {
        return false;
    }
    for (;;) {
        std::uintptr_t const word = cell.inbox.load(std::memory_order_seq_cst);
        if (cell.generation.load(std::memory_order_relaxed) != address.generation ||
            (word & closed) != 0) {
            return true;
        }
        MailboxLimits const& limits = cell.kind.load(std::memory_order_relaxed)->limits;
        Level const inbox = inbox_level(word) + more;
        if (!limits.are_exceeded_by(inbox + cell.backlog.load(std::memory_order_relaxed)) ||
            !limits.are_exceeded_by(limited_level(cell, inbox))) {
            return true;
        }
        if (reload_inbox(cell) == word) {
            return false;
        }
    }
}

bool pauses_for(Cell const* sender, Address target) noexcept
{
    if (sender == nullptr || sender == target.cell) {
        return false;
    }
    // A grain whose deliveries have stalled waits for this sender, although no mailbox shows it.
    if (ReplySlot const* const post = post_served_by(request_slot(sender->request));
        post != nullptr && post->is_sender_stalled) {
        return false;
    }
    if (!is_waited_for(*sender) || is_half_empty(*sender)) {
        return true;
    }
    Cell& full = *target.cell;
    if ((full.inbox.load(std::memory_order_relaxed) & waiting) != 0 && !is_elsewhere(target) &&
        !has_capacity(target) && sender->runtime->is_waiting_sender(*sender, full)) {
        full.backpressure.store(true, std::memory_order_seq_cst);
        wake(full);
    }
    return false;
}

bool capacity_or_wait(Cell& sender, Address target) noexcept
{
    if (has_capacity(target) || !pauses_for(&sender, target) || owes_reply(sender, target)) {
        return true;
    }
    // Release our own senders only now. If they were released earlier, they could keep refilling
    // this mailbox, and this actor would never wait.
    if (is_waited_for(sender) && is_half_empty(sender)) {
        sender.runtime->release_waiting_senders(sender);
    }
    sender.runtime->add_waiting_sender(*target.cell, sender);
    sender.runtime->metrics.backpressure_waits.increment();
    // Recheck, because the target may meanwhile have gained capacity or begun to wait for this
    // sender. A redundant wake-up is harmless.
    return has_capacity(target) || is_waited_for(sender);
}

Address awaited_after_send(Address to, Delivery outcome) noexcept
{
    if (outcome == Delivery::overfull) {
        return to;
    }
    if (to.cell == nullptr) {
        return {};
    }
    // A grain holds its message back until its commit, so the outcome says nothing about capacity.
    if (this_thread().effects != nullptr) {
        if (Address const full = if_full(to); full.cell != nullptr) {
            return full;
        }
    }
    if (!to.is_grain()) {
        return {};
    }
    Runtime& runtime = *to.cell->runtime;
    if (runtime.congested_store.load() == nullptr || is_elsewhere(to)) {
        return {};
    }
    Cell const* const store = runtime.grains->congested_store_of(to.generation);
    Cell const* const grain = store == nullptr ? nullptr : present_address(to).cell;
    if (grain == nullptr) {
        return {};
    }
    Phase const phase = grain->phase.load(std::memory_order_relaxed);
    return phase == Phase::inactive || phase == Phase::starting ? address_of(*store) : Address{};
}

void pause_before_next_message(Address target) noexcept
{
    Cell* const sender = this_thread().cell;
    if (pauses_for(sender, target)) {
        sender->runtime->life().pause_before_next_message(*sender, target);
    }
}

void note_request(Cell& cell) noexcept
{
    if ((cell.idleness.fetch_or(was_asked) & may_be_paused) != 0) {
        cell.idleness.fetch_and(static_cast<std::uint8_t>(~may_be_paused));
        wake(cell);
    }
}

void release_senders(Cell& target) noexcept
{
    if (target.phase.load(std::memory_order_relaxed) == Phase::dead ||
        has_capacity(address_of(target))) {
        target.runtime->release_waiting_senders(target);
    }
}

} // namespace janus::detail
