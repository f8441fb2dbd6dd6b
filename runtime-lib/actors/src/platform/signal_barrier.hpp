#pragma once
// An asymmetric memory barrier for systems that lack `membarrier`, or whose sandbox forbids it.

#include <pthread.h>

namespace janus::detail::platform {

/// Implements `barrier_with` by running a signal handler on the other thread. Any thread.
bool signal_barrier(pthread_t other) noexcept;

} // namespace janus::detail::platform
