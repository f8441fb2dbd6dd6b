#pragma once
// The parts of the platform layer that its implementations for Linux and for POSIX share.

#include <cstdint>

#include <pthread.h>
#include <sys/socket.h>

#include "platform/platform.hpp"

namespace janus::detail::platform {

/// Implements `barrier_with` by running a signal handler on the other thread, for systems that lack
/// `membarrier` or whose sandbox forbids it. Any thread may call it.
bool signal_barrier(pthread_t other) noexcept;

/// Sets an integer option. A failure is ignored, because a connection works without any of them.
inline void set_option(int socket, int level, int option, std::int64_t value) noexcept
{
    int const narrow = static_cast<int>(value);
    ::setsockopt(socket, level, option, &narrow, sizeof narrow);
}

/// Returns the range of a stack that has the default size and begins at the caller's frame. POSIX
/// has no call that returns the bounds of a running thread's stack.
inline AddressRange estimate_stack_range() noexcept
{
    pthread_attr_t defaults;
    std::size_t size = 0;
    ::pthread_attr_init(&defaults);
    ::pthread_attr_getstacksize(&defaults, &size);
    ::pthread_attr_destroy(&defaults);
    auto const here = reinterpret_cast<std::uintptr_t>(__builtin_frame_address(0));
    return {here - size, here};
}

} // namespace janus::detail::platform
