#include "message/mailbox/backpressure.hpp"

#include <algorithm>
#include <memory>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/sending.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/call_chain.hpp"
#include "message/effect_buffer.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/admission.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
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
    MailboxLimits const& limits = cell.actor_kind().limits;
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
    bool const is_full = to.cell != nullptr && !has_capacity(to) &&
                         to.cell->actor_kind().limits.policy == MailboxPolicy::suspend;
    return is_full ? to : Address{};
}

// Returns a request in the cell's mailbox without whose reply the target cannot gain capacity, or
// null. Call it in the cell's turn.
ReplySlot* find_blocking_request(Cell const& cell, Address target)
{
    RemoteActors* const remote = cell.runtime->remote_actors;
    std::vector<Address> stages = stages_after(target);
    stages.push_back(target);
    return find_waiting_request(cell, [&](ReplySlot const& request) {
        return std::ranges::any_of(stages, [&](Address stage) {
            return closes_cycle(request, stage) ||
                   (remote != nullptr && remote->waits_for(stage, request));
        });
    });
}

// Returns whether the cell may have a request in its mailbox, and makes it notice the next one. A
// caller adds its request and then reads the flag, so at least one of the two sees the other.
bool watch_for_requests(Cell& cell) noexcept
{
    return (cell.idleness.fetch_or(may_be_paused) & was_asked) != 0;
}

// Makes a caller that waits for the sender search its mailbox, and tell the sender what it finds.
void post_search(Address caller, Address sender, Address target)
{
    post_call(caller, make_call([sender, target](Cell const& cell) {
                  if (ReplySlot* const found = find_blocking_request(cell, target)) {
                      auto request = std::make_shared<SharedRequest>(share(*found));
                      post_call(sender, make_call([request](Cell& own) {
                                    own.runtime->life().blocked_request(own) = std::move(*request);
                                }));
                  }
              }));
}

// Returns whether a pause would keep the target from ever gaining capacity, because the target
// waits for a reply from the sender or from one of the sender's callers. Also arranges for the
// sender to be woken if such a request is found later.

bool watch_for_blocked_reply(Cell& sender, Address target) noexcept
{
    if (watch_for_requests(sender) && find_blocking_request(sender, target) != nullptr) {
        return true;
    }
    if (sender.request == 0) {
        return false;
    }
    SharedRequest& blocked = sender.runtime->life().blocked_request(sender);
    if (blocked != nullptr && is_awaited(*blocked)) {
        return true;
    }
    blocked.reset();
    for (ReplySlot const* link = request_slot(sender.request); link != nullptr && is_awaited(*link);
         link = link->parent) {
        Cell* const caller = link->waiter;
        if (caller != nullptr && caller != &sender && caller->kind.load()->protocols != nullptr) {
            sender.runtime->add_paused_callee(*caller, sender);
            if (watch_for_requests(*caller)) {
                post_search(address_of(*caller), address_of(sender), target);
            }
        }
    }
    return false;
}

} // namespace

std::vector<Address> stages_after(Address actor)
{
    constexpr std::size_t max_stages = 16; // ends the search in a cycle of paused actors
    Runtime& runtime = *actor.cell->runtime;
    std::vector<Address> stages;
    while (!is_elsewhere(actor) && stages.size() < max_stages) {
        actor = runtime.awaited_by(*actor.cell);
        if (actor.cell == nullptr) {
            return stages;
        }
        stages.push_back(actor);
    }
    if (is_elsewhere(actor)) {
        runtime.remote_actors->add_stages_after(actor, stages);
    }
    stages.resize(std::min(stages.size(), max_stages));
    return stages;
}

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

bool decide_to_pause(Cell const* sender, Address target) noexcept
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
    if (has_capacity(target) || !decide_to_pause(&sender, target) ||
        watch_for_blocked_reply(sender, target)) {
        return true;
    }
    // Release our own senders only now. If they were released earlier, they could keep refilling
    // this mailbox, and this actor would never wait.
    if (is_waited_for(sender) && is_half_empty(sender)) {
        sender.runtime->release_waiting_senders(sender);
    }
    sender.runtime->add_waiting_sender(target, sender);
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
    Phase const phase = grain->current_phase();
    return phase == Phase::inactive || phase == Phase::starting ? address_of(*store) : Address{};
}

void pause_before_next_message(Address target) noexcept
{
    Cell* const sender = this_thread().cell;
    if (decide_to_pause(sender, target)) {
        sender->runtime->life().pause_before_next_message(*sender, target);
    }
}

void note_request(Cell& cell) noexcept
{
    if ((cell.idleness.fetch_or(was_asked) & may_be_paused) != 0) {
        cell.idleness.fetch_and(static_cast<std::uint8_t>(~may_be_paused));
        wake(cell);
        cell.runtime->wake_paused_callees(cell);
    }
}

void release_senders(Cell& target) noexcept
{
    if (target.current_phase() == Phase::dead || has_capacity(address_of(target))) {
        target.runtime->release_waiting_senders(target);
    }
}

} // namespace janus::detail

namespace janus {

void Sending::await_suspend(std::coroutine_handle<> caller, std::source_location where)
{
    detail::Cell& sender = detail::current_cell();
    Pause pause{detail::YieldWaiter(&Sending::poll_capacity), full_, &sender};
    std::construct_at(&pause.last_yield, detail::Yield{where});
    // A grain only yields, because a wait would commit the first part of its turn.
    if (!detail::is_buffer_of_grain(detail::current().effects)) {
        pause.yields = false;
        pause.cancellable = true;
        pause.is_at_send = sender.current_owner() != detail::Owner::function;
    }
    detail::suspend(sender, caller, late_, pause);
}

bool Sending::poll_capacity(detail::Waiter const& waiter) noexcept
{
    auto const& pause = static_cast<Pause const&>(waiter);
    if (pause.yields) {
        return pause.sender->iterations_left.load(std::memory_order_relaxed) > 0;
    }
    return pause.to.cell == nullptr || detail::capacity_or_wait(*pause.sender, pause.to);
}

} // namespace janus
