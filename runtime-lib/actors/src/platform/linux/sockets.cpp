// TCP sockets and sets of sockets on Linux.

#include <array>
#include <cerrno>
#include <cstdint>
#include <cstring>

#include <linux/inet_diag.h>
#include <linux/netlink.h>
#include <linux/sock_diag.h>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <poll.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/ioctl.h>
#include <sys/syscall.h>
#include <unistd.h>

#include "platform/platform.hpp"
#include "platform/portable.hpp"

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

// Looks the other end up as `ss` does; see sock_diag(7). A closed socket has no inode and no user.
bool is_from_other_user(int socket) noexcept
{
    struct {
        nlmsghdr head;
        inet_diag_req_v2 query;
    } request{{sizeof request, SOCK_DIAG_BY_FAMILY, NLM_F_REQUEST, 0, 0},
              {0, IPPROTO_TCP, 0, 0, ~0U, {}}};
    inet_diag_sockid& id = request.query.id;
    auto const fill = [&](auto get_name, void* address, __be16& port) {
        sockaddr_in6 name{};
        socklen_t size = sizeof name;
        bool const is_known = get_name(socket, reinterpret_cast<sockaddr*>(&name), &size) == 0;
        bool const is_v6 = name.sin6_family == AF_INET6; // else the address follows the port
        request.query.sdiag_family = is_v6 ? AF_INET6 : AF_INET;
        port = name.sin6_port;
        std::memcpy(address, is_v6 ? static_cast<void*>(&name.sin6_addr) : &name.sin6_flowinfo,
                    is_v6 ? 16 : 4);
        return is_known;
    };
    if (!fill(&::getpeername, id.idiag_src, id.idiag_sport) ||
        !fill(&::getsockname, id.idiag_dst, id.idiag_dport)) {
        return true;
    }
    id.idiag_cookie[0] = id.idiag_cookie[1] = INET_DIAG_NOCOOKIE;
    int const kernel = ::socket(AF_NETLINK, SOCK_DGRAM | SOCK_CLOEXEC, NETLINK_SOCK_DIAG);
    if (kernel < 0) {
        return errno == EMFILE || errno == ENFILE;
    }
    struct {
        nlmsghdr head;
        inet_diag_msg found;
    } reply{};
    ::send(kernel, &request, sizeof request, 0);
    ::recv(kernel, &reply, sizeof reply, MSG_DONTWAIT);
    ::close(kernel);
    return reply.head.nlmsg_type != SOCK_DIAG_BY_FAMILY || reply.found.idiag_inode == 0 ||
           (reply.found.idiag_uid != 0 && reply.found.idiag_uid != ::geteuid());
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

// -- sets of sockets, each of which is an epoll instance with an eventfd among its members

namespace {

bool add_to_epoll(int epoll, int descriptor, std::uint32_t events) noexcept
{
    epoll_event event{};
    event.events = events;
    event.data.fd = descriptor;
    return ::epoll_ctl(epoll, EPOLL_CTL_ADD, descriptor, &event) == 0;
}

} // namespace

// The eventfd is edge-triggered, so that it never has to be read.
std::optional<SocketSet> open_socket_set() noexcept
{
    SocketSet const set{::epoll_create1(EPOLL_CLOEXEC), ::eventfd(0, EFD_CLOEXEC | EFD_NONBLOCK)};
    if (add_to_epoll(set.sockets, set.interrupts, EPOLLIN | EPOLLET)) {
        return set;
    }
    for (int const descriptor : {set.sockets, set.interrupts}) {
        if (descriptor >= 0) {
            ::close(descriptor);
        }
    }
    return std::nullopt;
}

bool add_socket(SocketSet set, int socket) noexcept
{
    return add_to_epoll(set.sockets, socket, EPOLLIN);
}

void remove_socket(SocketSet set, int socket) noexcept
{
    ::epoll_ctl(set.sockets, EPOLL_CTL_DEL, socket, nullptr);
}

std::size_t wait_for_input(SocketSet set, std::span<int, max_ready_sockets> ready,
                           std::optional<Duration> timeout) noexcept
{
    // epoll_wait counts in whole milliseconds, so ppoll does the waiting if there is a timeout.
    if (timeout && *timeout > Duration()) {
        pollfd any{set.sockets, POLLIN, 0};
        timespec const limit{timeout->seconds(), timeout->nanoseconds() % 1'000'000'000};
        if (::ppoll(&any, 1, &limit, nullptr) <= 0) {
            return 0;
        }
    }
    std::array<epoll_event, max_ready_sockets> events;
    int const found = ::epoll_wait(set.sockets, events.data(), max_ready_sockets, timeout ? 0 : -1);
    std::size_t count = 0;
    for (int i = 0; i < found; ++i) {
        if (int const socket = events[static_cast<std::size_t>(i)].data.fd;
            socket != set.interrupts) {
            ready[count++] = socket;
        }
    }
    return count;
}

void interrupt_wait(SocketSet set) noexcept
{
    ::eventfd_write(set.interrupts, 1);
}

} // namespace janus::detail::platform
