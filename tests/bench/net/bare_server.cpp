// Shows the kernel's cost of a request: one read and one write of a fixed response, with no
// parsing. No server that makes these two calls can be faster. The program prints its port.

#include <array>
#include <iostream>
#include <string_view>

#include <netinet/in.h>
#include <sys/epoll.h>
#include <unistd.h>

int main()
{
    constexpr std::string_view answer = "HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nhello";
    int const listener = ::socket(AF_INET, SOCK_STREAM, 0);
    int const events = ::epoll_create1(0);
    auto const watch = [events](int handle) {
        epoll_event wanted{EPOLLIN, {.fd = handle}};
        ::epoll_ctl(events, EPOLL_CTL_ADD, handle, &wanted);
    };
    sockaddr_in at{AF_INET, 0, {htonl(INADDR_LOOPBACK)}, {}};
    socklen_t size = sizeof at;
    auto* const address = reinterpret_cast<sockaddr*>(&at);
    if (::bind(listener, address, size) != 0 || ::listen(listener, 128) != 0) {
        return 1;
    }
    ::getsockname(listener, address, &size);
    std::cout << ntohs(at.sin_port) << std::endl;
    watch(listener);
    std::array<char, 4'096> request;
    for (std::array<epoll_event, 64> ready;;) {
        for (int i = ::epoll_wait(events, ready.data(), ready.size(), -1); i-- > 0;) {
            int const handle = ready[static_cast<std::size_t>(i)].data.fd;
            if (handle == listener) {
                watch(::accept(listener, nullptr, nullptr));
            } else if (::recv(handle, request.data(), request.size(), 0) > 0) {
                ::send(handle, answer.data(), answer.size(), MSG_NOSIGNAL);
            } else {
                ::close(handle);
            }
        }
    }
}
