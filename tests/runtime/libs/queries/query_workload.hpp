#pragma once
// A workload for a simulated cluster that queries its grains while it is upgraded.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "seams/planted_bugs.hpp"

namespace world_test {

// Writes, erases and queries grains on 2 to 4 nodes while all kinds of faults are injected, and
// returns the first problem or an empty string. Meanwhile each node is replaced by a version that
// has another index. A query may fail, but its result must reflect every write and every erasure
// that was acknowledged before it began. After healing, queries by both indexes must succeed.
std::string run_queries(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted = {},
                        std::vector<std::string>* log = nullptr);

} // namespace world_test
