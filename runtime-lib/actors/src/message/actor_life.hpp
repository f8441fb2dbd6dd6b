#pragma once
// ActorLife is the interface through which message delivery calls the actor layer above it. None of
// these calls is on the fast path.

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/values/exit_reason.hpp>

#include "message/mailbox/backpressure.hpp"
#include "message/shared_request.hpp"

namespace janus::detail {

struct StuckTurn;

class ActorLife {
public:
    // Runs turns on the worker's thread until that thread must end.
    virtual void run_turns(Runtime& runtime, Worker& worker) = 0;
    // Called in the cell's turn when the stop marker is reached. The actor handles its queued
    // messages and then ends.
    virtual void stop_was_requested(Cell& cell, ExitReason const& reason) noexcept = 0;
    // Returns whether the running actor is ending because it was told to stop, and not by a crash.
    virtual bool is_told_to_stop(Cell const& cell) noexcept = 0;
    // Called when the running actor has overfilled the mailbox of `target`.
    virtual void pause_before_next_message(Cell& sender, Address target) noexcept = 0;
    // Returns `ColdState::blocked_request`. Call it in the cell's turn.
    virtual SharedRequest& blocked_request(Cell& cell) noexcept = 0;
    // Logs a turn that does not end. Call it on another thread than that of the turn.
    virtual void report_stuck_turn(StuckTurn const& turn) = 0;
    // Destroys a remaining actor without running its hooks. Call it after the threads have stopped.
    virtual void abandon(Cell& cell) noexcept = 0;

protected:
    ~ActorLife() = default;
};

} // namespace janus::detail
