#pragma once
// Schedules the faults that a seed injects into the nodes of a world. All faults begin within 30 s,
// so that the run eventually settles.

#include "sim/world.hpp"

namespace janus::detail {

// Times count from now. The first node, which runs the program, never crashes or drains.
void schedule_faults(World& world, FaultKinds const& kinds, std::uint64_t seed);

} // namespace janus::detail
