#pragma once
// An interleaved message is handled in the middle of another message that waits for its outcome
// (`@reentrant`). The outer handler stays suspended until the inner handler is done. These
// functions are steps of the cell's own turn.

#include <janus/detail/message/address.hpp>

#include "actor/lifecycle.hpp"

namespace janus::detail {

struct ColdState;

Turn begin_interleaved(Cell& cell, Envelope* envelope);
// Handles the oldest request that arrived before the actor began to wait for its outcome. Returns
// false if the actor is still not waiting, and otherwise sets `outcome`.
bool try_pending_callback(Cell& cell, ColdState& cold_state, Turn& outcome);
// Returns whether an interleaved run is suspended at its top-level receive, as opposed to inside a
// handler.
bool is_between_interleaved(Cell const& cell, ColdState const& cold_state) noexcept;
// Called at the receive of an interleaved run. The first call lets the run take its message, and
// the second ends the run.
Turn step_interleaved(Cell& cell, ColdState& cold_state);
// Resumes the interrupted behaviour.
Turn resume_interrupted(Cell& cell);

} // namespace janus::detail
