#pragma once
// Setting the socket options that are integers.

#include <cstdint>

#include <sys/socket.h>

namespace janus::detail::platform {

/// Sets an option. A failure is ignored, because a connection works without any of them.
inline void set_option(int socket, int level, int option, std::int64_t value) noexcept
{
    int const narrow = static_cast<int>(value);
    ::setsockopt(socket, level, option, &narrow, sizeof narrow);
}

} // namespace janus::detail::platform
