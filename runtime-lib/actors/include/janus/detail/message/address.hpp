#pragma once
// An Address is a cell together with the generation of the actor in it. It is small, copyable and
// safe to use when stale. Any thread may post to an address.

#include <cstdint>

#include <janus/detail/message/cell.hpp>
#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

// This bit is set in the generation of a grain. The other bits identify the grain and are the same
// in every cell that it occupies. A reference therefore stays valid even though an inactive grain
// releases its cell.
inline constexpr std::uint32_t grain_generation = 0x8000'0000;

struct Address {
    Cell* cell = nullptr;
    std::uint32_t generation = 0;
    std::uint32_t number = 0; // the number of the Pid

    bool is_grain() const noexcept { return (generation & grain_generation) != 0; }
    friend bool operator==(Address a, Address b) noexcept
    {
        return a.generation == b.generation && a.number == b.number &&
               (a.cell == b.cell || a.is_grain());
    }
};

inline Address address_of(Cell const& cell) noexcept
{
    return Address{const_cast<Cell*>(&cell), cell.generation.load(std::memory_order_relaxed),
                   cell.number.load(std::memory_order_relaxed)};
}

// `full` means that the message was refused, and `overfull` that it was accepted beyond the limit.
enum class Delivery : std::uint8_t { delivered, dead, full, overfull };

// Delivers the message. The mailbox's policy decides whether it may exceed the limits. A message
// that is not delivered becomes a dead letter.
Delivery post(Address to, Envelope* envelope) noexcept;
// Implements `send`. Like `post`, but if the target is full, the sender pauses before it handles
// its next message.
void post_from_turn(Address to, Envelope* envelope);
// Like `post`, but drops the message if the mailbox is full.
Delivery post_if_capacity(Address to, Envelope* envelope);
// Delivers a request. If that is impossible, the slot fails with the reason at once.
void post_request(Address to, Envelope* envelope, ReplySlot& slot) noexcept;

// Returns whether the actor still accepts messages. An inactive grain counts as alive.
bool is_alive(Address address) noexcept;
// Returns the grain's current address, and allocates a cell if the grain has none. The result is
// empty for other actors and, with `for_message`, once the node has closed the grain's mailbox.
Address present_address(Address grain, bool for_message = false) noexcept;
// These implement `id`, `stop` and `kill` of ActorRef.
Pid pid_of(Address address) noexcept;
void request_stop(Address address, ExitReason reason) noexcept;
void request_kill(Address address) noexcept;

} // namespace janus::detail
