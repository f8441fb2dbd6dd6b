#pragma once
// Returns memory that the process no longer uses to the system. Any thread may call these
// functions, which take about 50 ms for a million free blocks.

namespace janus::detail {

/// Returns what `malloc` has free, and the pool's blocks that have been free since the last call.
void release_unused_memory();
/// Also returns the blocks that have only just been freed. Threads that allocate may have to wait.
void release_all_free_memory();

} // namespace janus::detail
