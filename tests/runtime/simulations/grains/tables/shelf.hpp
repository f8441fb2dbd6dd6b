#pragma once
// A Shelf is the grain of the workload. It uses its two tables at random, and compares each result
// with the Ledger.

#include <janus/detail/message/behaviour.hpp>
#include <janus/task.hpp>

#include "ledger.hpp"
#include "message/runtime.hpp"

namespace table_workload {

/// Makes the grain type for the plan of `ledger`, to which all grains then report. Call this
/// function once in a process.
janus::detail::ProgramTypes const& make_types(Ledger& ledger);

janus::StoreKey const& row_of_shelf(std::int64_t shelf);
/// Stores a shelf as the first revision of the program would have, whose lines are a map. An
/// activation that has loaded the former row can no longer write.
void put_old_row(janus::detail::ModelStore& store, std::int64_t shelf);
/// Checks that a server has exactly the entries of the version in the shelf's row, and returns the
/// number of that version.
std::int64_t check_entries(std::map<janus::StoreKey, janus::StoreRow> const& rows,
                           janus::detail::MemoryTables const& tables, std::int64_t shelf);

// Run these functions on one of the nodes.

/// Asks for the job in its way, and yields the version with which the first grain has replied.
janus::Task<janus::Option<std::int64_t>> request(Job& job, Duration timeout);
janus::Behaviour kill_shelf(std::int64_t shelf);
janus::Behaviour deactivate_shelf(std::int64_t shelf);
janus::Behaviour migrate_shelf(std::int64_t shelf, std::string node);

} // namespace table_workload
