#pragma once
// The steps in the life of an incarnation: start, run, stop, crash and end. They run in the cell's
// own turn. After a step returns `Turn::over`, the caller must not touch the cell.

#include <exception>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/values/errors/exit_reason.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

// Says whether the turn continues after a step.
enum class Turn : bool { over, continues };

// Prepares a new cell that accepts messages and is in the phase `starting`.
Cell& open_cell(Runtime& runtime);
Cell& open_cell(Cell& allocated);

// Prepares a new cell for a supervisor's child. Messages queue up until the child is started.
Cell& open_down_cell(Runtime& runtime, Address supervisor);

// Runs `on_start` and then the behaviour. Crashes the actor if its constructor has thrown.
Turn start_incarnation(Cell& cell);
// Takes the next step after the behaviour or a hook has returned or thrown.
Turn root_ended(Cell& cell);
// Called when the stop marker is reached. The actor handles its queued messages and then ends.
void stop_was_requested(Cell& cell, ExitReason const& reason) noexcept;
// Prepares the cell for a new incarnation, and makes it accept messages again.
void reopen(Cell& cell) noexcept;
// Destroys the behaviour, runs `on_stop`, and then ends the incarnation.
Turn begin_stop(Cell& cell);
/// Runs a hook in place of the behaviour, which waits for a message and continues afterwards.
void run_between_messages(Cell& cell, Behaviour hook);
// Runs on_down, or the monitor's handler, for the oldest pending notification.
Turn deliver_down(Cell& cell);
// Reports the failure, runs `on_crash`, and ends the incarnation.
Turn crash(Cell& cell, std::exception_ptr const& failure);
// Destroys the incarnation's frames and object, and notifies its monitors, links and supervisor.
Turn end_incarnation(Cell& cell, ExitReason const& reason);
// Notifies the cell's monitors and links, and removes them. The links to a grain are notified and
// removed only if the reason `breaks_links`.
void notify_watchers(Cell& cell, ExitReason const& reason);
// Fires the monitors with numbers below `next_monitor`, with the reason `message_lost`.
void notify_of_lost_message(Cell& cell, std::uint64_t next_monitor);
// Ends the actor permanently and releases its cell.
Turn dispose(Cell& cell, ExitReason const& reason);

// Destroys the cell's coroutines and tasks where they are suspended, but keeps the actor object.
void destroy_frames(Cell& cell) noexcept;
// Destroys the frames and the object of a cell that cannot be running. The caller must kill the
// cell afterwards.
void destroy_now(Cell& cell) noexcept;

// Destroys a remaining actor without running its hooks. Call it after the threads have stopped.
void abandon(Cell& cell) noexcept;

// Returns the stateless object through which the lower layers of all runtimes reach these steps.
ActorLife& life_of_actors() noexcept;

} // namespace janus::detail
