// TCP sockets on Linux.

#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "platform/socket_option.hpp"

namespace janus::detail::platform {

void allow_nonblocking_calls(int) noexcept {} // Linux always honours MSG_DONTWAIT.

void enable_keepalive(int socket, Duration idle, Duration interval) noexcept
{
    set_option(socket, SOL_SOCKET, SO_KEEPALIVE, 1);
    set_option(socket, IPPROTO_TCP, TCP_KEEPIDLE, idle.seconds());
    set_option(socket, IPPROTO_TCP, TCP_KEEPINTVL, interval.seconds());
}

void limit_retransmission(int socket, Duration timeout) noexcept
{
    set_option(socket, IPPROTO_TCP, TCP_USER_TIMEOUT, timeout.millis());
}

std::size_t unacknowledged_bytes(int socket) noexcept
{
    int bytes = 0;
    ::ioctl(socket, TIOCOUTQ, &bytes);
    return static_cast<std::size_t>(bytes);
}

// Connecting to no address dissolves the connection, which is safe while another thread reads.
// ThreadSanitizer would take the C library's `connect` for the creation of the descriptor.
void reset_connection(int socket) noexcept
{
    sockaddr const nothing{AF_UNSPEC, {}};
    static_cast<void>(::syscall(SYS_connect, socket, &nothing, sizeof nothing));
}

void stop_listening(int socket) noexcept
{
    ::shutdown(socket, SHUT_RD);
}

} // namespace janus::detail::platform
