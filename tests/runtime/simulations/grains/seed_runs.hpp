#pragma once
// Runs the seeds of a workload, and counts the situations that they meet.

#include <cstdint>
#include <functional>
#include <map>
#include <span>
#include <string>

namespace seed_runs {

/// Says how often the runs have met each situation.
using Counts = std::map<std::string, int>;

/// Something that a workload is meant to produce.
struct Situation {
    char const* name;
    std::uint64_t min_seeds; ///< Fewer seeds need not meet it.
};

/// Encodes the result of one run. The violation is one line, or is empty.
std::string report_of(std::string const& violation, Counts const& counts);

/// Calls `workload`, which returns `report_of`, in its own process, so that a failed assertion ends
/// only that seed. Returns the violation or an empty string, and adds the run's counts to `counts`.
std::string run(std::function<std::string()> const& workload, Counts& counts);

/// Prints each violation and what the seeds have covered. Returns false if there is a violation, or
/// if enough seeds have never met one of the situations.
bool check_seeds(std::uint64_t first, std::uint64_t count, std::span<Situation const> situations,
                 std::function<std::string(std::uint64_t seed, Counts&)> const& run_seed);

} // namespace seed_runs
