#pragma once
// How a grain claims and reads its row when it is activated, and gives its claim up afterwards.

#include <janus/store.hpp>

#include "commit/grain_context.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

struct LoadedRow {
    LoadResult result;
    bool has_own_layout = false; ///< The row has exactly the fields that this program would write.
    bool is_restored = false;    ///< The grain's object has the state, and the hooks may run.
    bool is_transferred = false; ///< Unsaved changes have come with a migration.
};

/// Loads the grain's row, and repeats each request after transient failures. Any status but `done`
/// is therefore permanent. The grain's turns poll the task. It throws PropagatedExit if the program
/// is ending while the store is away and no message needs the grain.
PolledTask<LoadedRow> load_row(GrainContext const& grain);

/// Gives up the claim of a grain that was never stored, which has no owner while it is inactive.
void release_claim(GrainContext const& grain, bool was_ever_stored);

} // namespace janus::detail
