#pragma once
// Fits the variables in the row of a workflow to the program, before that row is decoded. Releases
// add, remove and retype variables as a matter of course, so each variable is judged by itself, and
// none can make a row unreadable. Pure; any thread.

#include "activation/part_kind.hpp"
#include "schema/state_types.hpp"

namespace janus::detail {

/// Returns a copy of the folded row, whose frame has exactly the program's variables. Each variable
/// that has a value is either in that frame or in `StoredWorkflow::foreign`. Returns nothing if the
/// row needs no change, or is damaged. Without `receiver.decode`, variables are judged by their
/// types alone. Without `receiver.encode`, the frame lacks the variables that have no value.
std::optional<StoreRow> fit_frame(StoreRow const& row, StateTypes const& types,
                                  RowReceiver const& receiver);

} // namespace janus::detail
