#pragma once
// Address: a cell and the generation of the actor that lives in it. Small, copyable, and harmless
// when stale. Posting through it is possible from any thread.

#include <cstdint>

#include <janus/detail/message/cell.hpp>
#include <janus/values/exit_reason.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

// Set in the generation of a grain's cell; the rest of it is the grain's own and stays the same
// whatever cell it has. So a reference is good for ever, though a sleeping grain gives its cell
// back.
inline constexpr std::uint32_t grain_generation = 0x8000'0000;

struct Address {
    Cell* cell = nullptr;
    std::uint32_t generation = 0;
    std::uint32_t number = 0; // the Pid's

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

// `full` was not taken; `overfull` was, though there is no room.
enum class Delivery : std::uint8_t { delivered, dead, full, overfull };

// Puts the message in; whether it may exceed the limits is the mailbox's policy. An undelivered one
// becomes a dead letter.
Delivery post(Address to, Envelope* envelope) noexcept;
// The same from a Janus `send`: the sender pauses before its next message if the target is full.
void post_from_turn(Address to, Envelope* envelope) noexcept;
// Refuses when the mailbox is full; the message is then dropped.
Delivery post_if_capacity(Address to, Envelope* envelope) noexcept;
// A request: its slot is answered at once when the message cannot be delivered.
void post_request(Address to, Envelope* envelope, ReplySlot& slot) noexcept;

bool is_alive(Address address) noexcept;
// The cell that the grain has now, a new one if it has none. Nobody for other actors, and for a
// message also while the grain is being stopped.
Address present_address(Address grain, bool for_message = false) noexcept;
Pid pid_of(Address address) noexcept;
void request_stop(Address address, ExitReason reason) noexcept;
void request_kill(Address address) noexcept;

} // namespace janus::detail
