#pragma once
// Interleaved: a message that an actor handles in the middle of another one, because that one waits
// for its outcome (`@reentrant`). One at a time: what the outer message waits for is looked at when
// the inner one is done. As steps of the cell's own turn.

#include <janus/detail/message/address.hpp>

#include "actor/lifecycle.hpp"

namespace janus::detail {

struct ColdState;

Turn begin_interleaved(Cell& cell, Envelope* envelope);
// For what came while the actor did not yet wait for the outcome: false if it is too early still.
bool try_pending_callback(Cell& cell, ColdState& cold_state, Turn& outcome);
// Whether the cell waits where an interleaved run waits for its next message, and not in the middle
// of one.
bool is_between_interleaved(Cell const& cell, ColdState const& cold_state) noexcept;
// At the run's receive; the message has been taken the second time.
Turn step_interleaved(Cell& cell, ColdState& cold_state);
// Goes on with the interrupted message.
Turn resume_interrupted(Cell& cell);

} // namespace janus::detail
