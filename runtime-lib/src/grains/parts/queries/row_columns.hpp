#pragma once
// Computes the columns of stored rows from their states, without activating the grains.

#include <string>
#include <vector>

#include <janus/task.hpp>

#include "activation/grain_host.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

/// Yields the result of `StoreViews::use_view`.
Task<ViewResult> call_view(Store& store, ViewRequest request);

/// Reads the rows of the given grains together. The results have the order of `keys`.
Task<std::vector<LoadResult>> read_rows(GrainHost& host, GrainType const& type,
                                        std::vector<std::string> keys);

/// Returns the columns that this program would write for the row. It keeps the members that other
/// versions have stored, so that their queries continue to work. A state that cannot be decoded
/// gets nulls and `failed_mark_value`, and is logged. Call it from an actor, because it runs the
/// initialisers of the grain's fields and its schema migration.
StoreColumns compute_columns(GrainHost& host, GrainType const& type, std::string const& key,
                             StoreRow row);

} // namespace janus::detail
