#pragma once
// A listing or a query must omit the grains whose next activation would erase their state.

#include <optional>
#include <vector>

#include <janus/detail/grain/grain_base.hpp>
#include <janus/store.hpp>
#include <janus/task.hpp>

#include "activation/limited_reads.hpp"

namespace janus::detail {

struct TimedRow {
    StoreKey key;
    RowTimes times;
};

struct RowVisibility {
    std::vector<bool> is_visible = {};        ///< One for each row.
    std::optional<StoreFailure> failure = {}; ///< Is set if the result is unusable.
};

/// Decides which rows of the type may be shown. It reads only those whose times leave that open.
Task<RowVisibility> check_visibility(LimitedReads store, GrainType const& type,
                                     std::vector<TimedRow> rows);

} // namespace janus::detail
