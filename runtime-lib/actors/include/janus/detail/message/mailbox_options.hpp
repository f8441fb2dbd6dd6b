#pragma once
// The options of an actor class: the capacity of its mailbox, what happens when the mailbox is
// full, and the length of a turn. They are set through `actor_traits<T>`.

#include <cstdint>

namespace janus {

/// Selects what happens to a message for a full mailbox.
enum class MailboxPolicy : std::uint8_t {
    suspend,     // accept a `send` but pause its sender; refuse `try_send` and `ask`
    reject,      // refuse every message; a `send` becomes a dead letter
    drop_new,    // like `reject`, for mailboxes whose newest message matters least
    drop_oldest, // evict the oldest message
    unbounded    // never full
};

/// The type of `actor_traits<T>::mailbox`. A mailbox is full when one more message would exceed
/// either limit. An empty mailbox accepts a message of any size.
struct MailboxOptions {
    std::uint32_t capacity = 10'000; // messages
    std::uint64_t bytes = 64 * 1024 * 1024;
    MailboxPolicy policy = MailboxPolicy::suspend;

    friend bool operator==(MailboxOptions const&, MailboxOptions const&) = default;
};

/// The number of loop iterations and calls of suspending functions in one turn, unless
/// `actor_traits<T>::reductions` overrides it.
inline constexpr std::uint32_t default_reductions = 2'000;

} // namespace janus
