#pragma once
// Runs one seed. A random tree of real supervisors suffers crashes, hangs and stops in virtual
// time, and is compared with the models event by event.

#include <cstdint>
#include <string>
#include <vector>

namespace supervision_model {

struct ScenarioResult {
    std::string difference; // empty if there is none
    std::vector<std::string> lines;
    std::uint64_t digest = 0;
    std::uint64_t events = 0;
};

ScenarioResult run_scenario(std::uint64_t seed, bool keeps_lines);

} // namespace supervision_model
