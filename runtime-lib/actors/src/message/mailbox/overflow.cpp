// Keeps the newest messages of a full `drop_oldest` mailbox in a marker envelope, and trims the
// mailbox to its limits in the owner's turn.

#include "message/mailbox/overflow.hpp"

#include <memory>
#include <unordered_map>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>

#include "message/dead_letter.hpp"
#include "message/mailbox/admission.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

namespace {

constexpr std::uint32_t exact_messages = 128; // smaller mailboxes are never overfilled

// The payload of a marker.
struct Overflow {
    Envelope* oldest = nullptr; // the head of a list that ends at `newest`
    Envelope* newest = nullptr;
    Level level = 0;
    Level below = 0; // the level of the inbox below the marker

    void add(Envelope* envelope) noexcept
    {
        envelope->next = nullptr;
        (oldest == nullptr ? oldest : newest->next) = envelope;
        newest = envelope;
        level += level_of(*envelope);
    }
    Envelope* take_oldest() noexcept
    {
        Envelope* const taken = std::exchange(oldest, oldest->next);
        level -= level_of(*taken);
        return taken;
    }
};

constexpr PayloadOperations overflow_marker =
    marker_operations("overflow", payload_offset<Overflow>, sizeof(Overflow));

Overflow& overflow_of(Envelope* marker) noexcept
{
    return *static_cast<Overflow*>(marker->payload());
}

// The newest overflow marker (see overflow.hpp) of each mailbox that has one. The lock also guards
// the markers' payloads.
struct Markers {
    Lock lock;
    std::unordered_map<Cell const*, Envelope*> newest;
};

// Pushes a new marker and returns it, or returns null if the mailbox is closed.
Envelope* put_marker_in(Cell& cell, std::uintptr_t word) noexcept
{
    auto* const marker =
        ::new (allocate_stable_block(overflow_marker.offset + overflow_marker.size))
            Envelope(overflow_marker);
    Overflow& overflow = *::new (marker->payload()) Overflow;
    marker->generation = cell.generation.load(std::memory_order_relaxed) - 1;
    marker->ahead = nullptr;
    do {
        if ((word & closed) != 0) {
            free_envelope(marker);
            return nullptr;
        }
        overflow.below = inbox_level(word);
    } while (!put_in(cell, marker, word, overflow.below));
    if ((word & receiving) != 0) {
        cell.runtime->ready(cell);
    }
    return marker;
}

} // namespace

bool may_overfill(MailboxLimits const& limits, Level level) noexcept
{
    auto const with_an_eighth = [](std::uint64_t limit) { return limit + limit / 8; };
    return limits.messages > exact_messages &&
           messages_of(level) <= with_an_eighth(limits.messages) &&
           weight_of(level) <= with_an_eighth(limits.weight);
}

Delivery keep_newest(Cell& cell, Envelope* envelope) noexcept
{
    MailboxLimits const& limits = cell.actor_kind().limits;
    Overflow dropped;
    {
        Markers& all = never_destroyed<Markers>();
        LockGuard const guard(all.lock);
        std::uintptr_t const word = cell.inbox.load(std::memory_order_acquire);
        auto const known = all.newest.find(&cell);
        bool const is_on_top = known != all.newest.end() && known->second == newest(word);
        Envelope* const marker = is_on_top ? known->second : put_marker_in(cell, word);
        if (marker == nullptr || (word & closed) != 0) {
            return Delivery::dead;
        }
        all.newest[&cell] = marker;
        Overflow& overflow = overflow_of(marker);
        overflow.add(envelope);
        while (limits.are_exceeded_by(overflow.level)) {
            dropped.add(overflow.take_oldest());
        }
        set_level(*marker, overflow.below + overflow.level);
    }
    if (!cell.backpressure.exchange(true, std::memory_order_acq_rel)) {
        post_signal(address_of(cell), std::make_unique<Signal>(Signal::Kind::trim));
    }
    while (dropped.oldest != nullptr) {
        Envelope* const oldest = dropped.take_oldest();
        drop_overflow(address_of(cell), oldest);
    }
    return Delivery::delivered;
}

void trim(Cell& cell) noexcept
{
    MailboxLimits const& limits = cell.actor_kind().limits;
    cell.backpressure.exchange(false, std::memory_order_acq_rel);
    absorb(cell);
    settle_consumed(cell);
    Envelope** link = &cell.queue;
    while (*link != nullptr &&
           limits.are_exceeded_by(cell.backlog.load(std::memory_order_relaxed)) &&
           limits.are_exceeded_by(limited_level(cell, 0))) {
        if (is_exposed_request(cell, **link)) {
            link = &(*link)->next;
            continue;
        }
        Envelope* const oldest = std::exchange(*link, (*link)->next);
        count_out(cell, *oldest);
        drop_overflow(address_of(cell), oldest);
    }
}

bool is_overflow_marker(Envelope const& envelope) noexcept
{
    return envelope.operations == &overflow_marker;
}

Envelope* open_overflow(Cell& cell, Envelope* marker) noexcept
{
    Overflow overflow;
    {
        Markers& all = never_destroyed<Markers>();
        LockGuard const guard(all.lock);
        overflow = overflow_of(marker);
        auto const known = all.newest.find(&cell);
        if (known != all.newest.end() && known->second == marker) {
            all.newest.erase(known);
        }
    }
    Envelope* newest_first = marker->next;
    while (overflow.oldest != nullptr) {
        Envelope* const next = overflow.take_oldest();
        next->next = std::exchange(newest_first, next);
    }
    free_envelope(marker);
    return newest_first;
}

} // namespace janus::detail
