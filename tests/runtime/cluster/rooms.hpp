#pragma once
// A workload for rebalancing. The grains of each room talk to each other and start on random nodes.
// Most of them keep their state only in memory.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "seams/planted_bugs.hpp"

namespace world_test {

// Returns the first problem, or an empty string. It is a problem if a migration changes a grain's
// state or rebalancing moves a pinned grain, and if the rooms do not come to rest after the faults,
// each on one node and evenly spread. A third of the seeds have no fault that could explain a
// failed call or a message out of order, so these are problems too.
std::string run_rooms(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted = {},
                      std::vector<std::string>* log = nullptr);

} // namespace world_test
