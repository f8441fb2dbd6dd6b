#pragma once
// Inline access to the thread's `Current`, for runtime functions that never suspend. Code that may
// be inlined into a coroutine must use `current()` instead.

#include <janus/detail/scheduler/current.hpp>

namespace janus::detail {

extern thread_local constinit Current thread_current;

inline Current& this_thread() noexcept
{
    return thread_current;
}

} // namespace janus::detail
