#pragma once
// How full an inbox is, as its senders and its owner keep it: the newest envelope says how much
// there is up to it, the cell what its owner has taken but not yet received.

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

// Senders look at it while others send, or after it was freed.
inline void set_level(Envelope& envelope, Level level) noexcept
{
    std::atomic_ref(envelope.level).store(level, std::memory_order_relaxed);
}

// Lets the senders see what has been consumed.
void show_consumed(Cell& cell) noexcept;

// From this level on, the envelopes of a mailbox are unlikely to be in the nearer caches.
inline constexpr Level long_inbox = 512 * one_message;
// The last ones that came by, each at its number modulo the size.
using RecentEnvelopes = std::array<Envelope*, 16>;

#if JANUS_SANITIZED

// An envelope below the newest may be gone already, which a sanitizer would rightly report; so all
// messages are counted in the cell.
inline void count_in(Cell& cell, Envelope const& envelope) noexcept
{
    cell.backlog.fetch_add(level_of(envelope), std::memory_order_relaxed);
}
inline void count_out(Cell& cell, Envelope const& envelope) noexcept
{
    cell.backlog.fetch_sub(level_of(envelope), std::memory_order_relaxed);
}
inline void count_refused(Cell& cell, Envelope const& envelope) noexcept
{
    count_out(cell, envelope);
}
inline void count_taken(Cell&, Level) noexcept {}
inline void count_in_place(Cell& cell, Envelope& envelope) noexcept
{
    count_out(cell, envelope);
}
inline void count_consumed(Cell& cell, Envelope const& envelope) noexcept
{
    count_out(cell, envelope);
}
inline Level inbox_level(std::uintptr_t) noexcept
{
    return 0;
}
inline Level level_with(std::uintptr_t, Envelope const&) noexcept
{
    return 0;
}

#else

inline void count_in(Cell&, Envelope const&) noexcept {}
inline void count_refused(Cell&, Envelope const&) noexcept {}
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
// The same for the actor's own next message: its senders may learn of it later.
inline void count_consumed(Cell& cell, Envelope const& envelope) noexcept
{
    Consumption& consumed = this_thread().consumed;
    consumed.level += level_of(envelope);
    if (!is_within(consumed.level, consumed.slack)) [[unlikely]] {
        show_consumed(cell);
    }
}
// Taken, though the next sender still finds it in the inbox.
inline void count_in_place(Cell&, Envelope& envelope) noexcept
{
    set_level(envelope, 0);
}
inline Level inbox_level(std::uintptr_t word) noexcept
{
    Envelope* const top = newest(word);
    return top == nullptr ? 0 : std::atomic_ref(top->level).load(std::memory_order_relaxed);
}
// With the envelope on top, which also learns what it will lie on; the owner may be taking that
// away.
inline Level level_with(std::uintptr_t word, Envelope& envelope) noexcept
{
    Envelope* const top = newest(word);
    if (top == nullptr) {
        envelope.ahead = nullptr;
        return level_of(envelope);
    }
    envelope.ahead = std::atomic_ref(top->next).load(std::memory_order_relaxed);
    return std::atomic_ref(top->level).load(std::memory_order_relaxed) + level_of(envelope);
}

#endif

// On top of what `word` shows. False, with the word as it is now: it has changed meanwhile.
inline bool put_in(Cell& cell, Envelope* envelope, std::uintptr_t& word, Level level) noexcept
{
    envelope->next = newest(word);
    set_level(*envelope, level);
    std::uintptr_t const wanted =
        reinterpret_cast<std::uintptr_t>(envelope) | (word & (waiting | notified));
    return cell.inbox.compare_exchange_weak(word, wanted, std::memory_order_acq_rel,
                                            std::memory_order_acquire);
}

// Before the turn ends.
inline void settle_consumed(Cell& cell) noexcept
{
    if (this_thread().consumed.level != 0) {
        show_consumed(cell);
    }
}

// Nothing is left that was counted.
inline void forget_level(Cell& cell) noexcept
{
    if (this_thread().cell == &cell) {
        this_thread().consumed.level = 0;
    }
    cell.backlog.store(0, std::memory_order_relaxed);
}

} // namespace janus::detail
