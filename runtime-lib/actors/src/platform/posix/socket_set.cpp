// POSIX has no sets of sockets, so no set is ever opened and the other functions are never called.

#include "platform/socket_set.hpp"

namespace janus::detail::platform {

std::optional<SocketSet> open_socket_set() noexcept
{
    return std::nullopt;
}

bool add_socket(SocketSet, int) noexcept
{
    return false;
}

void remove_socket(SocketSet, int) noexcept {}

std::size_t wait_for_input(SocketSet, std::span<int, max_ready_sockets>,
                           std::optional<Duration>) noexcept
{
    return 0;
}

void interrupt_wait(SocketSet) noexcept {}

} // namespace janus::detail::platform
