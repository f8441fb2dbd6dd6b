#pragma once
// MailboxAdmission refuses an ask that would still be waiting in its receiver's mailbox at its
// deadline. Any thread may use it.
//
// Only mailboxes that are backing up are measured, so an idle actor has no state here. The
// measurement uses one ask at a time as a probe: its round lasts from its delivery until the actor
// takes or drops it, and covers all messages ahead of it.

#include <array>
#include <atomic>
#include <cstdint>
#include <unordered_map>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/mailbox_level.hpp>

#include "message/mailbox/delay_predictor.hpp"
#include "message/shared_request.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class MailboxAdmission {
public:
    /// An ask is admitted without a check if the mailbox stays below this level.
    static constexpr Level min_checked_level = 3 * one_message;

    /// Returns true if the mailbox has just been found too quick to refuse an ask with this
    /// deadline. Deadlines advance with the clock, so a quick actor is checked only once in a
    /// millisecond, and this function need not read the clock.
    bool was_quick_for(Cell const& cell, std::int64_t deadline) const noexcept
    {
        return quick_[number_of(cell) % quick_.size()].load(std::memory_order_relaxed) ==
               stamp_of(cell, deadline);
    }

    /// Returns the error with which the caller must fail the ask. If there is none, the caller must
    /// deliver the ask to the local actor or grain at once.
    std::optional<AskError> judge(Address to, Envelope& ask);
    /// Call it in the cell's turn when a request with `is_probe` leaves the mailbox.
    void end_probe(Cell const& cell, ReplySlot& probe) noexcept;

private:
    struct Measured {
        std::uint32_t generation = 0;
        std::uint32_t messages = 0; // the probe and the messages ahead of it
        SharedRequest probe;
        Duration last_used;
        DelayPredictor predictor;
    };
    using Mailboxes = std::unordered_map<Cell const*, Measured>;
    struct Shard {
        Lock lock;
        Mailboxes mailboxes;
        std::size_t sweep_at_size = 0;
    };

    static std::uintptr_t number_of(Cell const& cell) noexcept
    {
        return reinterpret_cast<std::uintptr_t>(&cell) / sizeof(Cell);
    }
    static std::uint64_t stamp_of(Cell const& cell, std::int64_t deadline) noexcept
    {
        return (std::uint64_t{number_of(cell)} << 24) + static_cast<std::uint64_t>(deadline);
    }
    Shard& shard_of(Cell const& cell) noexcept { return shards_[number_of(cell) % shards_.size()]; }
    static Mailboxes take_unused(Shard& shard, Duration now);
    std::optional<Duration> find_excessive_delay(Address to, ReplySlot& request,
                                                 std::uint32_t messages, Duration now);

    std::array<std::atomic<std::uint64_t>, 256> quick_{};
    std::array<Shard, 16> shards_;
};

/// Fails the message and returns true, if it is an ask that the mailbox of a
/// local receiver does not admit. Otherwise the caller must deliver the message at once.
bool try_refuse_late_ask(Address to, Envelope* envelope) noexcept;

/// Calls `MailboxAdmission::end_probe` for the cell's node.
void end_probe(Cell const& cell, ReplySlot& probe) noexcept;

/// Call it in the cell's turn when the actor takes, drops or forwards a message.
inline void end_probe_if_any(Cell const& cell, Envelope const& envelope) noexcept
{
    if (envelope.slot != 0 && request_slot(envelope.slot)->is_probe) [[unlikely]] {
        end_probe(cell, *request_slot(envelope.slot));
    }
}

} // namespace janus::detail
