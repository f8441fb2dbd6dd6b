#pragma once
// A grain and its tasks act outside the program only after the grain's earlier turns are committed.
// Files, databases and other machines then never see state that may still be lost, and a query
// sees those turns. Call these functions in the turn of the cell that wants to act.

#include <janus/detail/message/suspend.hpp>
#include <janus/task.hpp>

#include "message/effect_buffer.hpp"

namespace janus::detail {

/// Begins a wait for the commits that are in flight now.
void mark_earlier_commits(Cell& cell);
/// Returns the state of those commits. The cell is woken when they are no longer pending.
EarlierCommits state_of_earlier_commits(Cell const& cell) noexcept;

/// Does both. Throws Cancelled if the caller is cancelled, or if it is a task and a commit fails.
Task<> wait_for_earlier_commits(WaitsFor what = WaitsFor::io);

} // namespace janus::detail
