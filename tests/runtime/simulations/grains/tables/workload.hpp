#pragma once
// The simulation of tables; see docs/internals/simulator.md.

#include <cstdint>

namespace table_workload {

/// Works like `seed_runs::check_seeds`.
bool check_seeds(std::uint64_t first, std::uint64_t count, bool is_verbose);

/// Plants each bug of tables, and returns whether one of the seeds finds it. The seed that is known
/// to find a bug is tried first.
bool find_planted_bugs(std::uint64_t first, std::uint64_t count);

} // namespace table_workload
