// TCP sockets with POSIX alone, and the options of macOS where they exist.

#include <fcntl.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "platform/portable.hpp"

namespace janus::detail::platform {

namespace {

// Closes a socket, but keeps its number in use, because other threads may still pass that number to
// the system. Without a free descriptor for the substitute, the socket is only shut down.
void replace_with_unconnected(int socket) noexcept
{
    int const unconnected = ::socket(AF_INET, SOCK_STREAM, 0);
    if (unconnected < 0) {
        ::shutdown(socket, SHUT_RDWR);
        return;
    }
    ::dup2(unconnected, socket);
    ::fcntl(socket, F_SETFD, FD_CLOEXEC);
    ::close(unconnected);
}

} // namespace

// MSG_DONTWAIT is not in POSIX, and macOS ignores it when sending.
void allow_nonblocking_calls(int socket) noexcept
{
    ::fcntl(socket, F_SETFL, ::fcntl(socket, F_GETFL) | O_NONBLOCK);
}

bool is_from_other_user(int) noexcept
{
    return false;
}

void enable_keepalive(int socket, [[maybe_unused]] Duration idle,
                      [[maybe_unused]] Duration interval) noexcept
{
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
#if defined(__APPLE__)
    set_option(socket, IPPROTO_TCP, TCP_KEEPALIVE, idle.seconds());
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, interval.seconds());
#endif
}

void limit_retransmission([[maybe_unused]] int socket, [[maybe_unused]] Duration timeout) noexcept
{
#if defined(__APPLE__)
    set_option(socket, IPPROTO_TCP, TCP_RXT_CONNDROPTIME, timeout.seconds());
#endif
}

std::size_t unacknowledged_bytes([[maybe_unused]] int socket) noexcept
{
    int bytes = 0;
#if defined(__APPLE__)
    socklen_t size = sizeof bytes;
    ::getsockopt(socket, SOL_SOCKET, SO_NWRITE, &bytes, &size);
#endif
    return static_cast<std::size_t>(bytes);
}

// Closing a socket that lingers for no time sends a reset.
void reset_connection(int socket) noexcept
{
    linger const no_time{1, 0};
    ::setsockopt(socket, SOL_SOCKET, SO_LINGER, &no_time, sizeof no_time);
    replace_with_unconnected(socket);
}

void stop_listening(int socket) noexcept
{
    replace_with_unconnected(socket);
}

// POSIX has no sets of sockets, so no set is ever opened and the other functions are never called.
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
