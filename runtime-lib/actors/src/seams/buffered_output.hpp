#pragma once
// Writes out what the program has left in the buffers of files, streams and standard output. Any
// thread may call these functions. See docs/internals/scheduler.md.

#include <atomic>
#include <cstdint>
#include <functional>

namespace janus::detail {

/// Has `flush` called once: after 2 ms, or with `is_urgent` as soon as the calling actor waits. It
/// must neither block nor throw. Returns false outside a worker's turn, as in a simulation.
bool try_flush_later(std::function<void()> flush, bool is_urgent);
/// Returns a number that changes with each turn of this thread's worker, or 0 outside a worker.
std::uint64_t number_of_turn();

/// Blocks until the buffers of all files are written. The library of files replaces it.
inline std::atomic<void (*)()> flush_files{[] {}};
/// Counts the files that have lost text without returning the error. Any makes the exit code 1.
inline std::atomic<int> unreported_write_failures{0};
/// Flushes `stdout` of stdio. Returns false instead if that might block.
bool flush_stdout_unless_stalled();

} // namespace janus::detail
