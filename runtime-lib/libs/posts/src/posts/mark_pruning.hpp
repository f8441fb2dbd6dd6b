#pragma once
// Pruning removes the marks of senders that have fallen silent, so that a grain's row grows with
// the number of its active senders and not with its history. A mark never expires by age, because a
// copy of a post can arrive arbitrarily late.

#include <optional>

#include "commit/grain_context.hpp"
#include "delivery/stored_posts.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

class MarkPruning {
public:
    /// Both arguments must outlive this object.
    MarkPruning(GrainContext const& grain, PostState& state) : grain_(grain), state_(state) {}

    /// Prunes in rounds while there are many marks. Call it between two turns, just before a
    /// commit.
    void poll();
    /// Removes the marks whose senders have reported, if there are few marks and the row must be
    /// written anyway. Call it like `poll`.
    void prune_with_write();

private:
    GrainContext const& grain_;
    PostState& state_;
    std::optional<PolledTask<>> rounds_;
    bool was_polled_ = false;
};

/// Returns true if the marks are worth queries and a write of their own, because there are many or
/// because the purge has found an outcome in them.
bool needs_pruning(PostState const& state);

} // namespace janus::detail
