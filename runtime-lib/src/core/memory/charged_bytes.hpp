#pragma once
// The sum of all charges of MemoryLedger, for threads that must not wait for its lock.

#include <atomic>
#include <cstdint>

namespace janus::detail {

/// Unlike the figures of the system, this includes memory that has not been touched yet.
inline constinit std::atomic<std::int64_t> all_charged_bytes{0};

} // namespace janus::detail
