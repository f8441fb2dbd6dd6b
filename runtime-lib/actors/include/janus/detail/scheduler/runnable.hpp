#pragma once
// A Runnable is what the scheduler runs, one turn at a time. Cell derives from it. Between turns
// any thread may access the atomic members, and the other members belong to the queue that holds
// it.

#include <atomic>
#include <cstdint>

namespace janus::detail {

struct Envelope;

struct Runnable {
    union {
        Runnable* link = nullptr; // used in a run queue or a free list
        Envelope* in_place;       // during a turn, the message being handled in the inbox, if any
    };
    std::atomic<std::uint32_t> number{0}; // the number of the Pid
    // The turn's remaining budgets. TurnWatch sets them to 0 if the turn lasts too long.
    std::atomic<std::uint16_t> iterations_left{0};
    std::atomic<std::uint8_t> messages_left{0};
};

// Makes the turn end at its next wait.
inline void end_turn_soon(Runnable& running) noexcept
{
    running.messages_left.store(0, std::memory_order_relaxed);
}

} // namespace janus::detail
