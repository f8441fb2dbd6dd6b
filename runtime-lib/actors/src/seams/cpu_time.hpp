#pragma once
// The CPU time of a thread, which does not advance while the operating system runs other threads.

#include <janus/values/time_values.hpp>

namespace janus::detail {

/// Returns the CPU time that the calling thread has used. It costs a system call.
Duration thread_cpu_time() noexcept;
/// Returns the CPU time that all threads of the process have used. It costs a system call.
Duration process_cpu_time() noexcept;

} // namespace janus::detail
