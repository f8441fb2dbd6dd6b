#pragma once
// Computes the exponential backoff of restarts. All times are in milliseconds.

#include <cstdint>

#include <janus/detail/supervision/supervision_types.hpp>
#include <janus/seams.hpp>

namespace janus::detail {

// Returns the delay before the n-th consecutive restart, where n counts from 1.
std::int64_t restart_delay(Backoff const& backoff, std::int64_t n, Random& random);

// Returns how long a child must run before its count of consecutive restarts is reset.
std::int64_t reset_after(Backoff const& backoff, std::int64_t last_delay);

} // namespace janus::detail
