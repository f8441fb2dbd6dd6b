#pragma once
// The stacks of the threads that run the program's code. A recursion may use only a part of a
// stack. The rest is a reserve for the frames between two checks, and for unwinding.

#include <functional>

#include <pthread.h>

#include "platform/platform.hpp"

namespace janus::detail {

/// Starts a thread whose stack is large whatever the platform's default is. The caller must join or
/// detach the thread. Throws `std::system_error` if the thread cannot be started.
pthread_t start_program_thread(std::function<void()> run);

/// Calls `run` on such a thread and waits for it. Rethrows the exception that `run` has thrown.
void run_on_program_thread(std::function<void()> const& run);

/// Returns the addresses of the calling thread's stack.
platform::AddressRange this_thread_stack() noexcept;

/// Returns how many `defer`s have overflowed the stack again while the calling thread unwinds from
/// a stack overflow. After the first of them, every stack check fails until the unwinding ends.
int repeated_stack_overflows() noexcept;

} // namespace janus::detail
