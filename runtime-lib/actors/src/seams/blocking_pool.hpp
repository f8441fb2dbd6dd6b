#pragma once
// The blocking pool runs functions that block their thread, such as file access, so that no worker
// has to wait. Its threads start on demand, are never joined, and end with the process. Any thread
// may submit work.

#include <atomic>
#include <functional>
#include <memory>

namespace janus::detail {

// Runs `work` on the pool. Up to `max_blocking_threads` functions run at a time, and the others
// queue. Whenever the queue has not moved for half a second, the pool adds a thread. `work` must
// not throw.
void run_on_blocking_pool(std::function<void()> work);

inline constexpr int max_blocking_threads = 32;

// Counts a node's `@blocking` calls that have not returned. They may outlive the node.
struct BlockingCalls {
    std::shared_ptr<std::atomic<int>> const count = std::make_shared<std::atomic<int>>(0);
};

} // namespace janus::detail
