#pragma once
// A workload for groups in a simulated cluster. On every node, actors join, leave and publish while
// the simulator injects faults.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "seams/planted_bugs.hpp"

namespace world_test {

// Returns the first problem, or an empty string. Besides the simulator's own checks, it is a
// problem if a member misses a message without a `Gap`, if it gets a `Gap` without a reason, or if
// presence differs from the living members once the faults have ended.
std::string run_groups(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted = {},
                       std::vector<std::string>* log = nullptr);

} // namespace world_test
