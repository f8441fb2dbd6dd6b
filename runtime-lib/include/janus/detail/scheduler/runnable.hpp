#pragma once
// Runnable: what a scheduler runs, one turn after the other; a Cell is one. Between its turns only
// the atomic members may be touched, by any thread; the others belong to the queue it is in.

#include <atomic>
#include <cstdint>

namespace janus::detail {

struct Envelope;

struct Runnable {
    union {
        Runnable* link = nullptr; // in a run queue or a list of free ones
        Envelope* in_place;       // in a turn: the message that is still in the mailbox, if any
    };
    std::atomic<std::uint32_t> number{0}; // the Pid's
    // The rest of this turn's share; a watcher takes it from one that lasts too long.
    std::atomic<std::uint16_t> iterations_left{0};
    std::atomic<std::uint8_t> messages_left{0};
};

// The turn ends at the next wait.
inline void end_turn_soon(Runnable& running) noexcept
{
    running.messages_left.store(0, std::memory_order_relaxed);
}

} // namespace janus::detail
