#pragma once
// Computes the columns of stored rows from their states, without activating the grains.

#include <optional>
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

struct RowToCompute {
    std::string key;
    StoreRow row;
};

/// Yields the columns that this program would write for each row, or nothing for a row that the
/// quarantine has held up. It keeps the members that other versions have stored, so that their
/// queries continue to work. A row whose computation fails or is quarantined gets the failed mark,
/// and is logged. It runs the grain's initial values and schema migrations.
Task<std::vector<std::optional<StoreColumns>>> compute_columns(GrainHost& host,
                                                               GrainType const& type,
                                                               std::vector<RowToCompute> rows);

} // namespace janus::detail
