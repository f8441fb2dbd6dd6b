#pragma once
// The row of a renamed grain moves to the name of the version that activates the grain, before any
// of its work is done. See docs/internals/renames.md.

#include "commit/grain_context.hpp"
#include "task/polled_task.hpp"
#include <janus/store.hpp>
#include <string>
#include <vector>

namespace janus::detail {

/// The rows of one grain that this process has claimed, under the latest name first. They are the
/// row of the present name, and the other rows that are in effect.
struct ClaimedRows {
    struct Row {
        std::string name;
        StoreRow row;
    };

    /// Returns the row of the present name.
    Row& own(GrainContext const& grain);
    /// Returns the row that has the grain's state, or `own` if the grain was never stored.
    Row& live(GrainContext const& grain);

    std::vector<Row> all;
};

/// Writes the live row under the present name, retires the others, and yields the result. Every
/// version finds the same state after each of these writes. A failure is permanent.
PolledTask<LoadResult> move_to_present_name(GrainContext const& grain, Store& store,
                                            ClaimedRows& rows);

} // namespace janus::detail
