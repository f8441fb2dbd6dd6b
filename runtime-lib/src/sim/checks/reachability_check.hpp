#pragma once
// The roll call, invariant 19: after healing each node asks for each grain, and its host answers
// within 30 s. A message would change what the program does, so the question goes the way of one
// up to the grain's mailbox, and wakes nobody.

#include <span>

#include "sim/checks/verdict.hpp"
#include "sim/sim_executor.hpp"

namespace janus::detail {

// Runs the world until all have answered. Not within a turn.
void check_reachability(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
                        SimExecutor& executor, Verdict& verdict);

} // namespace janus::detail
