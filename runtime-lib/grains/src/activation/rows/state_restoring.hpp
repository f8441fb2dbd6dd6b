#pragma once
// Turns a loaded row into the state of a grain's object, with a schema migration if necessary.

#include "activation/rows/row_loading.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

/// Checks the row and records its version in `state`. Throws an AskError as EscapedError if the row
/// could not be loaded or is damaged, and as ActivationRefused if another process owns it.
void accept_row(GrainContext const& grain, LoadResult& result, GrainState& state);

/// Decodes an accepted row into the newly constructed object. Throws `StorageFailed` if the
/// program cannot read it. Returns whether another activation might get different values from the
/// same row.
bool restore_state(GrainContext const& grain, LoadedRow& loaded, GrainState& state);

/// Makes the restored state count as unchanged. Call it before the hooks, so that their changes are
/// committed like those of a handler.
void begin_tracking_changes(GrainContext const& grain, LoadedRow& loaded, GrainState& state);

/// Decodes a row that has the grain's fields into a new object, as an activation would. Throws if
/// the row cannot be read.
void restore_detached(GrainType const& type, StoreRow& row, DetachedGrain& object);

} // namespace janus::detail
