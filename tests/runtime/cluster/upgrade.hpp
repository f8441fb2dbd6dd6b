#pragma once
// A workload that runs two versions of a program side by side in a simulated cluster. It upgrades
// the nodes one at a time, rolls them back, and finally starts one node of the new version again.

#include <cstdint>
#include <string>
#include <vector>

namespace world_test {

// Returns the first problem, or an empty string. It is a problem if a message or a stored state
// changes its meaning, if a call fails although both versions can express it, if a reminder does
// not fire, or if a grain stays on a node that cannot read its state.
std::string run_upgrade(std::uint64_t seed, std::vector<std::string>* log = nullptr);

} // namespace world_test
