#pragma once
// The grains of the workload. An Account does its part of each job, and an Errand is a workflow
// whose one step starts a job.

#include <janus/detail/message/behaviour.hpp>
#include <janus/task.hpp>

#include "ledger.hpp"
#include "message/runtime.hpp"

namespace transaction_workload {

/// Makes the grain types for the plan of `ledger`, to which all grains then report. Call this
/// function once in a process.
janus::detail::ProgramTypes const& make_types(Ledger& ledger);
/// Returns the types of the second version, which has a new field. Call it after `make_types`.
janus::detail::ProgramTypes const& upgraded_types();

janus::StoreKey const& row_of_account(std::int64_t account);
/// Returns nothing if the row is damaged.
std::optional<Fields> fields_in(janus::StoreRow row);

// Run these functions on one of the nodes. They report their results to the ledger.

/// Asks for the job in its way, and returns whether the reply was final, so that no further call is
/// needed. It may be repeated for a key and for a step.
janus::Task<bool> request(Job& job, Duration timeout);
/// Returns whether the account has replied.
janus::Task<bool> read_account(std::int64_t account, Duration timeout);
janus::Behaviour kill_account(std::int64_t account);
janus::Behaviour deactivate_account(std::int64_t account);
janus::Behaviour migrate_account(std::int64_t account, std::string node);

} // namespace transaction_workload
