#pragma once
// Side threads: where functions run that block their thread (files, standard input, other
// programs), so that no worker waits for them. They start when they are needed, are never joined,
// and end with the process. Any thread may hand work over.

#include <functional>

namespace janus::detail {

// Runs `work` on one of them, soon: at most `max_blocking_threads` functions run at a time, the
// others queue. `work` must not throw.
void run_on_blocking_pool(std::function<void()> work);

inline constexpr int max_blocking_threads = 32;

} // namespace janus::detail
