#pragma once
// The backfill brings the store up to date with the fields that the program exposes. It creates the
// indexes and the SQL views, and computes the columns of the rows that another version of the
// program, or a tool, has written. docs/internals/queries.md describes it.

#include <optional>
#include <span>
#include <string>
#include <vector>

#include <janus/task.hpp>

#include "activation/grain_host.hpp"
#include "store/view/view_request.hpp"

namespace janus::detail {

class GrainHost;

/// Yields the result of `StoreViews::use_view`.
Task<ViewResult> call_view(Store& store, ViewRequest request);

/// Reads the rows of the given grains together. The results have the order of `keys`. They lack the
/// states that would not fit into memory together, which `compute_columns` reads one by one.
Task<std::vector<LoadResult>> read_rows(GrainHost& host, GrainType const& type,
                                        std::vector<std::string> keys);

/// A stored row with the encoded key of its grain.
struct RowToCompute {
    std::string key;
    StoreRow row;
    std::optional<StoreColumns> computed = {};
    bool is_unreadable = false; ///< The store has failed for good to return its omitted state.
};

/// Sets `computed` to the columns that this program would write for each row, unless the quarantine
/// holds the row up or the store fails, and frees the row's bytes. It keeps the members that other
/// versions have stored, so that their queries continue to work. A row whose computation fails or
/// is quarantined gets the failed mark, and is logged. It runs the grain's initial values and
/// schema migrations.
Task<> compute_columns(GrainHost& host, GrainType const& type, std::span<RowToCompute> rows);

/// Starts the backfill of the grain types that expose fields. It works on a type while this node
/// scans the type's reminders, and ends when the node stops its grains. Call it once, from any
/// thread.
void start_backfills(GrainHost& host);

} // namespace janus::detail
