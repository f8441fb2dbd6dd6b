// Moves messages from the inbox, to which senders push, to the private queue of the cell, and takes
// them from there one at a time.

#include "message/mailbox/receiving.hpp"

#include <utility>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/mailbox.hpp>

#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/overflow.hpp"
#include "message/observation/observer.hpp"
#include "message/observation/request_trace.hpp"
#include "message/runtime.hpp"
#include "platform/prefetch.hpp"
#include "scheduler/this_thread.hpp"
#include "scheduler/worker.hpp"

namespace janus::detail {

constinit PayloadOperations const stop_marker{
    &destroy_payload<ExitReason>, payload_offset<ExitReason>, sizeof(ExitReason), "stop",
    [](void const*) noexcept { return std::string_view(); }};

Envelope* make_stop_marker(ExitReason const& reason) noexcept
{
    void* const block = allocate_stable_block(stop_marker.offset + stop_marker.size);
    auto* const marker = ::new (block) Envelope(stop_marker);
    ::new (marker->payload()) ExitReason(reason);
    return marker;
}

ExitReason take_stop_reason(Envelope* marker) noexcept
{
    ExitReason reason = std::move(*static_cast<ExitReason*>(marker->payload()));
    stop_marker.destroy(marker->payload());
    free_envelope(marker);
    return reason;
}

// -- from the inbox to the queue

namespace {

// Prefetches an envelope, so that its cache miss overlaps with the handling of the current message.
// The pointer may be null or dangling.
inline void fetch_soon(Envelope const* envelope) noexcept
{
    prefetch_for_write(envelope);
    prefetch_for_write(reinterpret_cast<void*>(reinterpret_cast<std::uintptr_t>(envelope) + 64));
}

// Handles an envelope of another generation, which is either an overflow marker or a message to the
// cell's previous actor. Returns the envelope with which to continue.
[[gnu::noinline]] Envelope* take_foreign(Cell& cell, Envelope* envelope) noexcept
{
    if (is_overflow_marker(*envelope)) {
        return open_overflow(cell, envelope);
    }
    Envelope* const older = envelope->next;
    Address const former{&cell, envelope->generation};
    if (former.is_grain()) {
        post_unlimited(former, envelope); // the grain may have another cell now
    } else {
        drop_undelivered(former, envelope, Delivery::dead);
    }
    return older;
}

// Closes the inbox, and drops the messages that were sent after a stop marker.
[[gnu::noinline]] void close_after(Cell& cell, Envelope* later) noexcept
{
    std::uintptr_t word = cell.inbox.fetch_or(closed, std::memory_order_acq_rel) | closed;
    // Also take the messages that arrived after the marker was removed from the inbox.
    while (!cell.inbox.compare_exchange_weak(word, word & inbox_tags, std::memory_order_acq_rel,
                                             std::memory_order_relaxed)) {
    }
    publish_inbox_change();
    for (Envelope* envelope = newest(word); envelope != nullptr;) {
        if (is_overflow_marker(*envelope)) {
            envelope = open_overflow(cell, envelope);
            continue;
        }
        Envelope* const dropped = std::exchange(envelope, envelope->next);
        if (dropped->operations == &stop_marker) {
            take_stop_reason(dropped);
        } else {
            drop_undelivered(Address{&cell, dropped->generation}, dropped, Delivery::dead);
        }
    }
    while (later != nullptr) {
        Envelope* const dropped = std::exchange(later, later->next);
        drop_undelivered(address_of(cell), dropped, Delivery::dead);
    }
}

// This is not inlined, so that the loop over the messages needs no space for the reason.
[[gnu::noinline]] void begin_draining(Cell& cell, Envelope* marker) noexcept
{
    cell.runtime->life().stop_was_requested(cell, take_stop_reason(marker));
}

// A request for the runtime must never reach the code of a grain, which does not know its type.
// Every receive first checks for a message, so this is the one place that cannot miss one.
bool try_intercept(Cell& cell, Envelope& request) noexcept
{
    if (!request.operations->is_for_runtime) [[likely]] {
        return false;
    }
    return cell.runtime->grains != nullptr && cell.runtime->grains->try_intercept(cell, request);
}

// Reverses the envelopes from `top` down to, but excluding, `in_place`. Returns the oldest.
template <bool is_long> Envelope* reverse(Cell& cell, Envelope* top, Envelope* in_place) noexcept
{
    std::uint32_t const generation = cell.generation.load(std::memory_order_relaxed);
    RecentEnvelopes recent{};
    Envelope* near_its_end = nullptr;
    Envelope* first = nullptr;
    Level taken = 0;
    for (Envelope* envelope = top; envelope != in_place;) {
        Envelope* const older = envelope->next;
        if constexpr (is_long) {
            fetch_soon(envelope->ahead);
        } else {
            __builtin_prefetch(envelope->ahead);
        }
        if (envelope->generation != generation) [[unlikely]] {
            envelope = take_foreign(cell, envelope);
            continue;
        }
        if (envelope->operations == &stop_marker) [[unlikely]] {
            begin_draining(cell, envelope);
            // A grain outlives its activation, so its mailbox stays open.
            if (cell.current_owner() != Owner::grain) {
                close_after(cell, std::exchange(first, nullptr));
                taken = 0;
                near_its_end = nullptr;
            }
        } else {
            envelope->next = first;
            envelope->ahead =
                is_long ? std::exchange(recent[messages_of(taken) % recent.size()], envelope)
                        : first;
            if (is_long && messages_of(taken) == recent.size()) {
                near_its_end = envelope;
            }
            first = envelope;
            taken += level_of(*envelope);
        }
        envelope = older;
    }
    count_taken(cell, taken);
    set_near_end(cell, near_its_end);
    return first;
}

} // namespace

void show_consumed(Cell& cell) noexcept
{
    Current& now = this_thread();
    Level const consumed = std::exchange(now.consumed.level, 0);
    cell.backlog.store(cell.backlog.load(std::memory_order_relaxed) - consumed,
                       std::memory_order_relaxed);
    if (now.worker != nullptr) {
        now.worker->count_messages(messages_of(consumed));
    }
}

void absorb(Cell& cell) noexcept
{
    std::uintptr_t word = cell.inbox.load(std::memory_order_relaxed);
    while (!cell.inbox.compare_exchange_weak(word, word & inbox_tags, std::memory_order_seq_cst,
                                             std::memory_order_relaxed)) {
    }
    publish_inbox_change();
    Envelope* const in_place = std::exchange(cell.in_place, nullptr);
    std::uint32_t const generation = cell.generation.load(std::memory_order_relaxed);
    // The common case is a single ordinary message, which needs no reversal.
    if (Envelope* const only = newest(word);
        only != nullptr && only->next == nullptr && in_place == nullptr && cell.queue == nullptr &&
        only->generation == generation && only->operations != &stop_marker) [[likely]] {
        count_taken(cell, level_of(*only));
        cell.queue = only;
        return;
    }
    Envelope* const first =
        inbox_level(word) + cell.backlog.load(std::memory_order_relaxed) < long_inbox
            ? reverse<false>(cell, newest(word), in_place)
            : reverse<true>(cell, newest(word), in_place);
    if (in_place != nullptr) {
        moved_out(*in_place);
    }
    if (cell.queue == nullptr) [[likely]] {
        cell.queue = first;
        return;
    }
    Envelope* last = cell.queue;
    while (last->next != nullptr) {
        last = last->next;
    }
    last->next = first;
}

void absorb_early(Cell& cell) noexcept
{
    auto const further_on = [](Envelope* envelope) {
        for (std::size_t i = 0; i < RecentEnvelopes{}.size() && envelope != nullptr; ++i) {
            envelope = envelope->next;
        }
        return envelope;
    };
    // `near_end` lies as far before the end of the queue as `further_on` walks, so in a shorter
    // queue that envelope has been freed.
    // Grains and `drop_oldest` mailboxes manage their queues differently.
    if (cell.current_owner() == Owner::grain ||
        cell.actor_kind().limits.policy == MailboxPolicy::drop_oldest ||
        newest(cell.inbox.load(std::memory_order_relaxed)) == nullptr ||
        further_on(cell.queue) == nullptr) {
        return;
    }
    Envelope* const first = cell.queue;
    Envelope* behind = cell.queue = near_end(cell) != nullptr ? near_end(cell) : first;
    absorb(cell);
    cell.queue = first;
    Envelope* ahead = further_on(behind);
    // Point the last old envelopes at the newly appended ones.
    for (Envelope const* const last = ahead; ahead->next != nullptr; ahead = ahead->next) {
        behind->ahead = ahead;
        if (behind == last && near_end(cell) != nullptr) {
            return;
        }
        behind = behind->next;
    }
    set_near_end(cell, behind);
}

bool refill(Cell& cell) noexcept
{
    if (cell.actor_kind().limits.policy == MailboxPolicy::drop_oldest) [[unlikely]] {
        trim(cell);
    } else {
        absorb(cell);
        release_waiting(cell);
    }
    return cell.queue != nullptr && (cell.queue->slot == 0 || has_wanted_message(cell));
}

// -- from the queue to the actor

bool has_wanted_message(Cell& cell) noexcept
{
    while (Envelope* const envelope = cell.queue) {
        if (envelope->slot == 0 ||
            (!request_slot(envelope->slot)->is_abandoned() && !try_intercept(cell, *envelope))) {
            return true;
        }
        cell.queue = envelope->next;
        count_out(cell, *envelope);
        if (is_ask(*envelope) && request_slot(envelope->slot)->is_abandoned()) {
            cell.runtime->mailbox_admission.discount_abandoned_ask(cell);
        }
        end_probe_if_any(cell, *envelope);
        // A withdrawn message that is not a request, such as a timer's, may still hold a `Reply`.
        drop_silently(envelope, request_slot(envelope->slot)->operations->is_request
                                    ? AskError{AskError::Timeout{}}
                                    : AskError{AskError::NoReply{}});
    }
    return cell.inbox.load(std::memory_order_relaxed) >= inbox_tags && refill(cell);
}

Envelope* take_envelope(Cell& cell) noexcept
{
    if (cell.queue == nullptr) [[unlikely]] {
        refill(cell);
    }
    Envelope* const envelope = cell.queue;
    cell.queue = envelope->next;
    fetch_soon(envelope->ahead);
    count_consumed(cell, *envelope);
    if (Observer* const observer = this_thread().observer) [[unlikely]] {
        observer->takes(cell, *envelope);
    }
    if (envelope->slot != 0) [[unlikely]] {
        end_probe_if_any(cell, *envelope);
        if (request_slot(envelope->slot)->trace != nullptr) [[unlikely]] {
            begin_turn_span(cell, *envelope);
        }
        request_slot(envelope->slot)->maybe_executed.store(true, std::memory_order_relaxed);
        // The cell takes over the envelope's reference to the reply slot.
        cell.request = std::exchange(envelope->slot, 0);
    }
    return envelope;
}

namespace {

// The fast path for a message that is already in the private queue. Returns null, and changes
// nothing, if the slow path is needed.
inline Envelope* take_fetched(Cell& cell, Envelope* envelope) noexcept
{
    std::uint8_t const left = cell.messages_left.load(std::memory_order_relaxed);
    if (cell.request != 0 || left <= 1 ||
        cell.signal_list.load(std::memory_order_relaxed) != nullptr || envelope->slot != 0 ||
        this_thread().observer != nullptr) [[unlikely]] {
        return nullptr;
    }
    cell.messages_left.store(static_cast<std::uint8_t>(left - 1), std::memory_order_relaxed);
    cell.queue = envelope->next;
    fetch_soon(envelope->ahead);
    count_consumed(cell, *envelope);
    return envelope;
}

// Finishes the current message. Returns false if the coroutine must suspend before the next one.
bool prepare_to_receive(Cell& cell) noexcept
{
    if (cell.request != 0) [[unlikely]] {
        complete_message(cell);
    }
    return spend_message(cell) && cell.signal_list.load(std::memory_order_relaxed) == nullptr;
}

// Skipping an end marker posts a signal, which must be handled before the next message.
inline Envelope* take_wanted(Cell& cell) noexcept
{
    return has_message(cell) && cell.signal_list.load(std::memory_order_relaxed) == nullptr
               ? take_envelope(cell)
               : nullptr;
}

[[gnu::noinline]] Envelope* begin_receive_slow(Cell& cell) noexcept
{
    return prepare_to_receive(cell) ? take_wanted(cell) : nullptr;
}

[[gnu::noinline]] Envelope* begin_next_slow(Cell& cell) noexcept
{
    if (!prepare_to_receive(cell)) {
        return nullptr;
    }
    Envelope* const sent = newest(cell.inbox.load(std::memory_order_acquire));
    if (cell.queue == nullptr && sent != cell.in_place) {
        if (Envelope* const envelope = take_in_place(cell, cell.in_place, sent)) {
            return envelope;
        }
    }
    return take_wanted(cell);
}

} // namespace

Envelope* begin_receive(Cell& cell) noexcept
{
    if (Envelope* const fetched = cell.queue) [[likely]] {
        if (Envelope* const taken = take_fetched(cell, fetched)) [[likely]] {
            return taken;
        }
    }
    return begin_receive_slow(cell);
}

Envelope* begin_next(Cell& cell) noexcept
{
    if (Envelope* const fetched = cell.queue) [[likely]] {
        if (Envelope* const taken = take_fetched(cell, fetched)) [[likely]] {
            return taken;
        }
    } else if (cell.request == 0 && cell.inbox.load(std::memory_order_relaxed) ==
                                        reinterpret_cast<std::uintptr_t>(cell.in_place)) {
        return nullptr; // no message has arrived
    }
    return begin_next_slow(cell);
}

void complete_message(Cell& cell) noexcept
{
    std::uintptr_t const request = std::exchange(cell.request, 0);
    ReplySlot* const slot = request_slot(request);
    if (slot->trace != nullptr) [[unlikely]] {
        end_turn_span(*slot);
    }
    if (!wants_acknowledgement(request)) {
        drop_owner(*slot);
        return;
    }
    if (slot->state.load(std::memory_order_relaxed) == ReplySlot::open && begin_reply(*slot)) {
        static_cast<ReplySlotOf<void>*>(slot)->result.emplace(Unit{});
        publish_reply(*slot);
    }
    drop_sender(*slot);
}

ReplySlot* share_acknowledgement(Cell& cell) noexcept
{
    if (!wants_acknowledgement(cell.request)) {
        return nullptr;
    }
    ReplySlot* const slot = request_slot(cell.request);
    add_sender(*slot);
    return slot;
}

} // namespace janus::detail
