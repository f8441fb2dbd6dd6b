#pragma once
// Finds out what another thread of this process is executing, and lowers its priority. Any thread
// may call these functions.

#include <ctime>
#include <vector>

#include <sys/types.h>

#include <janus/values/time_values.hpp>

namespace janus::detail::platform {

/// Identifies a thread. Unlike a `pthread_t`, it is safe to use after the thread has ended.
struct SampledThread {
    pid_t id = 0;
    clockid_t cpu_clock{};
};

/// Returns the calling thread.
SampledThread this_sampled_thread() noexcept;

/// Returns the CPU time that the thread has used, or zero if that is unknown.
Duration cpu_time_of(SampledThread thread) noexcept;

/// Ensures that the thread's nice value is at least `niceness` above the caller's, if the system
/// can do that. Beyond the highest nice value, every other thread preempts the thread. This cannot
/// be undone, and the threads that `thread` starts inherit it.
void lower_priority(SampledThread thread, int niceness) noexcept;

/// Returns whether the calling thread has a lower priority than the first thread of the process.
bool has_lowered_priority() noexcept;

/// Returns the return addresses on the stack of `thread`, innermost first. At the moment of the
/// sample, that thread calls `inspect(context)` from a signal handler. A thread that is blocked in
/// a system call is not disturbed. The result is empty if the thread uses no CPU within `timeout`,
/// or if the system cannot take samples.
std::vector<void*> sample_stack(SampledThread thread, Duration timeout, void (*inspect)(void*),
                                void* context);

} // namespace janus::detail::platform
