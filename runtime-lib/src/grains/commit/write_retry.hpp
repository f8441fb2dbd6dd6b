#pragma once
// What a grain does after the store has failed a write.

#include <janus/store.hpp>

#include "commit/grain_context.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// Repeats `write`, whose first attempt ended with `result`, until it is stored or has failed
/// permanently. A failure has the status `unknown` if the write may have been stored anyway. The
/// references must outlive the task, which the grain's turns poll.
PolledTask<CommitResult> retry_write(GrainContext const& grain, Store& store,
                                     StoreWrite const& write, CommitResult result);

} // namespace janus::detail
