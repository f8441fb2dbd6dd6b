#pragma once
// Starts and disturbs the sagas of a run, and judges them by their rows and diaries.

#include "callers.hpp"

namespace grain_workload {

/// Starts a saga, or else cancels, kills, deactivates, migrates or awaits one.
janus::Behaviour use_sagas_at_random(Ledger& ledger);
/// Signals the sagas whose rows wait for that, unless they have acknowledged a signal before.
janus::Behaviour signal_sagas(Rows const& rows);
/// Names the sagas that have not ended, have posts to deliver, or have yet to expire.
std::string unfinished_sagas(Plan const& plan, Rows const& rows);
/// Compares the diaries and the effects with the scripts. No saga may be unfinished.
void check_sagas(Ledger& ledger, Rows const& rows);

} // namespace grain_workload
