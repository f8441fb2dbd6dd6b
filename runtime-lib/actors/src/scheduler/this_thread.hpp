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

/// Returns whether the turn holds its effects back or its node is tracing, with a single branch.
inline bool holds_or_traces(Current const& now) noexcept
{
    return (reinterpret_cast<std::uintptr_t>(now.effects) |
            reinterpret_cast<std::uintptr_t>(now.spans)) != 0;
}

} // namespace janus::detail
