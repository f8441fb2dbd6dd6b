#pragma once
// The blocking pool runs functions that block their thread, such as file access, so that no worker
// has to wait. Its threads start on demand, are never joined, and end with the process. Any thread
// may submit work.

#include <functional>

namespace janus::detail {

// Runs `work` on the pool. Up to `max_blocking_threads` functions run at a time, and the others
// queue. Whenever the queue has not moved for half a second, the pool adds a thread. `work` must
// not throw.
void run_on_blocking_pool(std::function<void()> work);

inline constexpr int max_blocking_threads = 32;

} // namespace janus::detail
