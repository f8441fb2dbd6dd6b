#pragma once
// A script leads the accounts through one interleaving that random faults do not produce. It only
// causes the events, and the ledger judges them as in any other run.

#include "ledger.hpp"
#include "sim/world.hpp"

namespace transaction_workload {

/// Runs the script of the ledger's plan, which must have one. Records a violation if an event that
/// the script waits for does not happen. The hold limit must be off.
void run_script(janus::detail::World& world, Ledger& ledger);

} // namespace transaction_workload
