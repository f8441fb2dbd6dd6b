#pragma once
// Handles signals as steps of the cell's own turn.

#include <memory>

#include "actor/lifecycle.hpp"
#include "message/signal.hpp"

namespace janus::detail {

// Handles all pending signals in the order in which they were posted.
Turn handle_signals(Cell& cell);
// Applies the default handling of a signal.
Turn handle_common_signal(Cell& cell, std::unique_ptr<Signal> signal);

} // namespace janus::detail
