#pragma once
// How the grains of a node are deactivated when the program ends. An `on_deactivate` hook may use
// other grains, which are then activated once more, so this happens in rounds (decision 101).

#include <cstdint>
#include <span>

namespace janus::detail {

class GrainHost;

/// Deactivates grains in rounds until none is active, `--shutdown` has passed, or the hooks seem
/// to activate each other in a circle. Grains can still be activated afterwards. The calling thread
/// blocks and must not be a worker. Only a simulation passes the hosts of several nodes.
void deactivate_grains(std::span<GrainHost* const> hosts);

/// Refuses all further activations, and deactivates the grains that are still active.
void close_grains(GrainHost& host);

} // namespace janus::detail
