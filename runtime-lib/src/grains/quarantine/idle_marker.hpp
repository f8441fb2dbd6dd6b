#pragma once
// An idle marker proves that a suspect was not running when its process ended. The ledger lists a
// suspect for the time of two commits, which is far longer than most handlers run. The marker is an
// empty temporary folder that exists for all of that time except the handler's. Errors are ignored,
// because the ledger alone decides if there is no marker. Any thread may call these functions.

#include <cstdint>

namespace janus::detail {

/// `marker` is a random number. These functions do nothing for 0.
void set_idle_marker(std::uint64_t marker);
void remove_idle_marker(std::uint64_t marker);
bool has_idle_marker(std::uint64_t marker);

} // namespace janus::detail
