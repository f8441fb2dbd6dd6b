#pragma once
// Accounting for the level of a mailbox. The newest envelope records the level of the inbox, and
// `Cell::backlog` records what the owner has taken from the inbox but not yet received.

#include <array>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/message/envelope.hpp>

#include "scheduler/this_thread.hpp"

namespace janus::detail {

inline Envelope* newest(std::uintptr_t word) noexcept
{
    return reinterpret_cast<Envelope*>(word & ~std::uintptr_t{inbox_tags});
}

inline Level level_of(Envelope const& envelope) noexcept
{
    return one_message + envelope.weight;
}

// The store is atomic because a sender may read the level concurrently, even after it was freed.
inline void set_level(Envelope& envelope, Level level) noexcept
{
    std::atomic_ref(envelope.level).store(level, std::memory_order_relaxed);
}

// Subtracts the consumed messages from `backlog`, which senders read.
void show_consumed(Cell& cell) noexcept;

// From this level on, the envelopes of a mailbox are unlikely to be in the L1 or L2 cache.
inline constexpr Level long_inbox = 512 * one_message;
// A ring of the most recent envelopes, indexed by their position modulo its size.
using RecentEnvelopes = std::array<Envelope*, 16>;

// Reads a field of the newest envelope of an inbox, which the receiver may have freed meanwhile.
// The memory is still mapped, because envelopes are stable blocks, but the value is meaningless if
// the inbox has changed. This is the only access that is hidden from the sanitizers.
template <class T>
__attribute__((no_sanitize("address", "thread"))) inline T read_speculatively(T& field) noexcept
{
    if constexpr (JANUS_SANITIZED) {
        // ThreadSanitizer would check an atomic load despite the attribute.
        return static_cast<T volatile&>(field);
    } else {
        return std::atomic_ref(field).load(std::memory_order_relaxed);
    }
}

// Reads the inbox again after its level. The level is valid only if the inbox has not changed,
// because the owner may have added the envelopes to `backlog`, or reused their memory.
inline std::uintptr_t reload_inbox(Cell const& cell) noexcept
{
    std::atomic_thread_fence(std::memory_order_acquire);
    return cell.inbox.load(std::memory_order_acquire);
}

// The owner calls this before it counts or frees an envelope that has been the newest. A sender
// that sees either effect then finds a changed inbox in `reload_inbox`, as with a seqlock.
inline void publish_inbox_change() noexcept
{
    std::atomic_thread_fence(std::memory_order_release);
}

inline void count_taken(Cell& cell, Level level) noexcept
{
    cell.backlog.store(cell.backlog.load(std::memory_order_relaxed) + level,
                       std::memory_order_relaxed);
}
inline void count_out(Cell& cell, Envelope const& envelope) noexcept
{
    cell.backlog.store(cell.backlog.load(std::memory_order_relaxed) - level_of(envelope),
                       std::memory_order_relaxed);
}
// Like `count_out`, for a message that the actor receives. Senders may see the change later.
inline void count_consumed(Cell& cell, Envelope const& envelope) noexcept
{
    Consumption& consumed = this_thread().consumed;
    consumed.level += level_of(envelope);
    if (!is_within(consumed.level, consumed.slack)) [[unlikely]] {
        show_consumed(cell);
    }
}
// The message no longer counts, although the next sender still finds it in the inbox.
inline void count_in_place(Envelope& envelope) noexcept
{
    set_level(envelope, 0);
}
inline Level inbox_level(std::uintptr_t word) noexcept
{
    Envelope* const top = newest(word);
    return top == nullptr ? 0 : read_speculatively(top->level);
}
// Returns the level of the inbox with the envelope added, and sets the envelope's jump pointer. The
// owner may be removing the previous envelope concurrently.
inline Level level_with(std::uintptr_t word, Envelope& envelope) noexcept
{
    Envelope* const top = newest(word);
    if (top == nullptr) {
        envelope.ahead = nullptr;
        return level_of(envelope);
    }
    envelope.ahead = read_speculatively(top->next);
    return read_speculatively(top->level) + level_of(envelope);
}

// Pushes the envelope if the inbox still equals `word`. Otherwise updates `word` and returns false.
inline bool put_in(Cell& cell, Envelope* envelope, std::uintptr_t& word, Level level) noexcept
{
    envelope->next = newest(word);
    set_level(*envelope, level);
    std::uintptr_t const wanted =
        reinterpret_cast<std::uintptr_t>(envelope) | (word & (waiting | notified));
    return cell.inbox.compare_exchange_weak(word, wanted, std::memory_order_acq_rel,
                                            std::memory_order_acquire);
}

// Returns the level of the whole mailbox for a report. Any thread may call it. If the inbox keeps
// changing, only the messages that the actor has already taken from it are counted.
inline Level level_seen_from_outside(Cell const& cell) noexcept
{
    Level const backlog = cell.backlog.load(std::memory_order_relaxed);
    for (int attempt = 0; attempt < 8; ++attempt) {
        std::uintptr_t const word = cell.inbox.load(std::memory_order_acquire);
        Level const level = inbox_level(word);
        if (reload_inbox(cell) == word) {
            return level + backlog;
        }
    }
    return backlog;
}

// Publishes the consumed messages. Call it before the turn ends.
inline void settle_consumed(Cell& cell) noexcept
{
    if (this_thread().consumed.level != 0) {
        show_consumed(cell);
    }
}

// Resets the level after the mailbox was emptied.
inline void forget_level(Cell& cell) noexcept
{
    if (this_thread().cell == &cell) {
        this_thread().consumed.level = 0;
    }
    cell.backlog.store(0, std::memory_order_relaxed);
}

} // namespace janus::detail
