#pragma once
// The simulation of transactions; see docs/internals/simulator.md. Each seed runs in its own
// process, so that a failed assertion ends only that seed.

#include <cstdint>

namespace transaction_workload {

/// Prints each violation and what the seeds have covered. Returns false if there is a violation, or
/// if enough seeds have never met one of the situations that the workload is meant to produce.
bool check_seeds(std::uint64_t first, std::uint64_t count, bool is_verbose);

/// Plants each bug of transactions, and returns whether one of the seeds finds it. The seed that is
/// known to find a bug is tried first.
bool find_planted_bugs(std::uint64_t first, std::uint64_t count);

} // namespace transaction_workload
