#pragma once
// What a seed does to the nodes of a world, within 30 s, so that a run comes to rest.

#include "sim/world.hpp"

namespace janus::detail {

// From now on. The first node, which runs the program, neither crashes nor drains.
void schedule_faults(World& world, FaultKinds const& kinds, std::uint64_t seed);

} // namespace janus::detail
