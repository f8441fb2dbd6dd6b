#pragma once
// What the workload does from outside the grains. Each coroutine runs on one of the nodes, and ends
// without a result if that node crashes.

#include <janus/store.hpp>

#include "subject.hpp"

namespace grain_workload {

using Rows = std::map<janus::StoreKey, janus::StoreRow>;

/// Requests the job once, with its number as the key if its way is `Way::key`.
janus::Task<janus::Result<std::int64_t>> request(Ledger& ledger, Job& job, Duration timeout);

/// Gives a grain a random job, kills it or deactivates it.
janus::Behaviour use_at_random(Ledger& ledger);

/// Runs a query, and compares its result with the ledger. `rows` are those of the store.
janus::Behaviour check_query(Ledger& ledger, Rows const& rows);

} // namespace grain_workload
