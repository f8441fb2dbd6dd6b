#pragma once
// Pruning removes the marks of senders that have fallen silent, so that a grain's row grows with
// the number of its active senders and not with its history. A mark never expires by age, because a
// copy of a post can arrive arbitrarily late.

#include "commit/grain_context.hpp"
#include "delivery/post_state.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// Returns a task that prunes forever. Both arguments must outlive it. Poll it between two turns,
/// just before a commit.
PolledTask<> prune_marks(GrainContext const& grain, PostState& state);

/// Returns true if there are so many marks that `prune_marks` queries their senders.
bool needs_pruning(PostState const& state);

} // namespace janus::detail
