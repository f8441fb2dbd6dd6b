#pragma once
// How much memory this process can get. Any thread may call these functions.

#include <cstdint>
#include <string>

namespace janus::detail::platform {

/// The memory of the process's container, or else of the machine.
struct SystemMemory {
    std::int64_t total_bytes = 0; ///< Excludes swap space.
    /// What is unused or holds only cached files. It equals `total_bytes` if that is unknown.
    std::int64_t available_bytes = 0;
};

/// Measures the memory by reading several files, which a test may put into the folder `root`.
SystemMemory system_memory(std::string const& root = "");

/// Asks `malloc` to return its free memory to the system.
void release_free_memory() noexcept;

} // namespace janus::detail::platform
