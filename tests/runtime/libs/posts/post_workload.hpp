#pragma once
// A workload for a simulated cluster whose grains pay each other with durable messages.

#include <cstdint>
#include <optional>
#include <string>
#include <vector>

#include "seams/planted_bugs.hpp"

namespace world_test {

// Runs wallets on 2 to 5 nodes while all kinds of faults are injected, and returns the first
// problem or an empty string. Some deposits are refused, and some crash their handler. Copies of
// deliveries arrive at any later time. After healing, each deposit must have been either credited
// or refunded, exactly once and in order, and the outboxes and the marks must have been cleaned up.
// Some payments are requested with a key, more than once, and must be made exactly once.
std::string run_posts(std::uint64_t seed, std::optional<janus::detail::PlantedBug> planted = {},
                      std::vector<std::string>* log = nullptr);

} // namespace world_test
