#pragma once
// POSIX has no call that returns the bounds of a running thread's stack.

#include "platform/platform.hpp"

namespace janus::detail::platform {

/// Returns the range of a stack that has the default size and begins at the caller's frame.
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
