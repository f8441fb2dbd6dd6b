// crash_proxy FROM-IP TO-IP: listens on a free port of the first address, prints that port, and
// forwards each connection to the same port of the second address. Between SIGUSR1 and SIGUSR2 it
// forwards only the return traffic, which simulates a link that is cut in one direction.

#include <atomic>
#include <csignal>
#include <cstdio>
#include <memory>
#include <thread>

#include <arpa/inet.h>
#include <netinet/tcp.h>
#include <unistd.h>

namespace {

std::atomic<bool> is_cut{false};

struct Connection {
    int const outer;
    int const inner = ::socket(AF_INET, SOCK_STREAM, 0);

    ~Connection()
    {
        ::close(outer);
        ::close(inner);
    }
};

// Forwards one direction of a connection. During a cut, bytes and the end of the stream are delayed
// and not lost, because TCP would retransmit them.
void copy(Connection const& connection, bool is_inward)
{
    int const from = is_inward ? connection.outer : connection.inner;
    int const to = is_inward ? connection.inner : connection.outer;
    int const yes = 1;
    ::setsockopt(to, IPPROTO_TCP, TCP_NODELAY, &yes, sizeof yes);
    char bytes[1 << 16];
    ssize_t count = 0;
    do {
        count = ::read(from, bytes, sizeof bytes);
        if (is_inward) {
            is_cut.wait(true);
        }
    } while (count > 0 &&
             ::send(to, bytes, static_cast<std::size_t>(count), MSG_NOSIGNAL) == count);
    ::shutdown(to, SHUT_RDWR);
}

void serve(int listener, sockaddr_in target)
{
    for (int accepted = 0; (accepted = ::accept(listener, nullptr, nullptr)) >= 0;) {
        std::shared_ptr<Connection const> const both(new Connection{accepted});
        if (::connect(both->inner, reinterpret_cast<sockaddr*>(&target), sizeof target) == 0) {
            std::thread([both] { copy(*both, true); }).detach();
            std::thread([both] { copy(*both, false); }).detach();
        }
    }
    std::perror("crash_proxy");
    ::_exit(1);
}

} // namespace

int main(int argc, char** argv)
{
    sockaddr_in own{};
    own.sin_family = AF_INET;
    sockaddr_in target = own;
    if (argc != 3 || ::inet_pton(AF_INET, argv[1], &own.sin_addr) != 1 ||
        ::inet_pton(AF_INET, argv[2], &target.sin_addr) != 1) {
        std::fputs("usage: crash_proxy FROM-IP TO-IP\n", stderr);
        return 2;
    }
    int const listener = ::socket(AF_INET, SOCK_STREAM, 0);
    socklen_t size = sizeof own;
    if (::bind(listener, reinterpret_cast<sockaddr*>(&own), size) != 0 ||
        ::listen(listener, SOMAXCONN) != 0 ||
        ::getsockname(listener, reinterpret_cast<sockaddr*>(&own), &size) != 0) {
        std::perror("crash_proxy");
        return 1;
    }
    target.sin_port = own.sin_port;

    sigset_t orders;
    ::sigemptyset(&orders);
    ::sigaddset(&orders, SIGUSR1);
    ::sigaddset(&orders, SIGUSR2);
    ::pthread_sigmask(SIG_BLOCK, &orders, nullptr);
    std::thread(serve, listener, target).detach();
    std::printf("%d\n", ntohs(own.sin_port));
    std::fflush(stdout);
    for (int order = 0; ::sigwait(&orders, &order) == 0;) {
        is_cut = order == SIGUSR1;
        is_cut.notify_all();
    }
}
