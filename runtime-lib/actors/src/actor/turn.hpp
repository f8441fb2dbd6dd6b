#pragma once
// In a turn, an actor handles messages until it must wait or has used up its budget. turn.cpp
// drives the receiving of messages (message/mailbox/receiving.cpp), the handling of signals
// (signals.cpp) and the steps of the actor's life (lifecycle.cpp).

#include <cstdint>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "actor/lifecycle.hpp"

namespace janus::detail {

inline constexpr std::uint8_t turn_budget = 250; // messages

// The budgets of one turn.
struct TurnLimits {
    std::uint8_t messages = turn_budget;
    bool watches_handler = false;      // see `watch_waiting_handler`
    std::uint16_t iterations = 0xffff; // the actor's own limit also applies
};

// Runs the cell until it waits or one of the limits is reached.
void run_turn(Cell& cell, TurnLimits limits = {}) noexcept;
// Runs turns on the worker's thread until that thread must end.
void run_turns(Runtime& runtime, Worker& worker);

// Returns the strand of the running cell. If the cell has none, creates one and enters it.
Strand& own_strand(Cell& cell);
// Leaves the strand that this thread has entered.
void leave_strand(Current& now) noexcept;

// -- interleaved messages
// An interleaved message is handled in the middle of another message that waits for its outcome
// (`@reentrant`). The outer handler stays suspended until the inner handler is done. These
// functions are steps of the cell's own turn.

// Starts to handle the request, or keeps it until the actor waits for a reply or a task.
Turn begin_interleaved(Cell& cell, Envelope* envelope);
// Resumes the interrupted behaviour.
Turn resume_interrupted(Cell& cell);

} // namespace janus::detail
