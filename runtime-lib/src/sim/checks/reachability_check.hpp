#pragma once
// Verifies that after all faults are healed, every node can reach the host of every grain
// within 30 s. A real message would affect the program, so the query takes the same path but stops
// at the grain's mailbox and activates nothing.

#include <span>

#include "sim/checks/verdict.hpp"
#include "sim/sim_executor.hpp"

namespace janus::detail {

// Runs the world until all hosts have replied. Do not call it within a turn.
void check_reachability(std::span<Runtime* const> nodes, std::map<StoreKey, StoreRow> const& rows,
                        SimExecutor& executor, Verdict& verdict);

} // namespace janus::detail
