#pragma once
// The turn of an actor: it handles messages until it waits, or has had its share. The way down from
// here: turn.cpp takes messages (message/receiving.cpp), signals (signals.cpp) and the steps of an
// actor's life (lifecycle.cpp).

#include <cstdint>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/scheduler/current.hpp>

namespace janus::detail {

inline constexpr std::uint8_t turn_budget = 250; // messages

struct TurnLimits {
    std::uint8_t messages = turn_budget;
    std::uint16_t iterations = 0xffff; // the actor's own limit holds too
};

// Runs the cell until it waits or one of the limits is reached.
void run_turn(Cell& cell, TurnLimits limits = {}) noexcept;
// Runs one turn after the other, until the runtime has none for this worker. On its thread.
void run_turns(Runtime& runtime, Worker& worker);

// The running cell's strand; it has one from now on and is inside.
Strand& own_strand(Cell& cell);
// The one that the thread is inside of.
void leave_strand(Current& now) noexcept;

} // namespace janus::detail
