// The load generator for a WebSocket room. It connects the members and prints "ready", and then one
// member sends messages. Finally it prints the number of deliveries, the 99th percentile of their
// latency in milliseconds, and the number of dropped members. It uses one thread and raw sockets,
// because a client library would be slower than the server. With several ports, the members are
// spread over them.

#include <array>
#include <charconv>
#include <chrono>
#include <deque>
#include <iostream>
#include <system_error>
#include <vector>

#include <CLI/CLI.hpp>
#include <netinet/in.h>
#include <netinet/tcp.h>
#include <sys/epoll.h>
#include <sys/resource.h>

#include "program/number_option.hpp"

namespace {

std::int64_t microseconds()
{
    using namespace std::chrono;
    return duration_cast<std::chrono::microseconds>(steady_clock::now().time_since_epoch()).count();
}

struct Member {
    int handle = ::socket(AF_INET, SOCK_STREAM, 0);
    std::string unread;

    Member(std::uint16_t port, bool is_socket_io)
    {
        sockaddr_in const to{AF_INET, htons(port), {htonl(INADDR_LOOPBACK)}, {}};
        if (::connect(handle, reinterpret_cast<sockaddr const*>(&to), sizeof to) != 0) {
            throw std::system_error(errno, std::generic_category(), "connect");
        }
        int const on = 1;
        ::setsockopt(handle, IPPROTO_TCP, TCP_NODELAY, &on, sizeof on);
        std::string const path = is_socket_io ? "/socket.io/?EIO=4&transport=websocket" : "/room";
        write("GET " + path +
              " HTTP/1.1\r\nHost: bench\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n"
              "Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n\r\n");
        skip_until(is_socket_io ? "}" : "\r\n\r\n");
        if (is_socket_io) {
            send('\x81', "40"); // connects to the main namespace
            skip_until("}");
        }
    }
    void skip_until(std::string_view end)
    {
        while (!unread.ends_with(end) && read()) {
        }
        unread.clear();
    }
    bool read()
    {
        static std::array<char, 65'536> buffer;
        auto const got = ::recv(handle, buffer.data(), buffer.size(), 0);
        unread.append(buffer.data(), got > 0 ? static_cast<std::size_t>(got) : 0);
        return got > 0;
    }
    void write(std::string const& bytes) const
    {
        ::send(handle, bytes.data(), bytes.size(), MSG_NOSIGNAL);
    }
    // Sends a frame with a mask of zeros. The payload must be shorter than 126 bytes.
    void send(char kind, std::string const& payload) const
    {
        write(std::string{kind, static_cast<char>(128 + payload.size()), 0, 0, 0, 0} + payload);
    }
};

struct Load {
    std::int64_t window = 0; // the number of messages in flight
    std::int64_t rate = 0;   // deliveries per second; used if `window` is 0
};

struct Room {
    static constexpr char text = '\x81', ping = '\x89', pong = '\x8A';

    // Socket.IO wraps a text in an event, whose name is `m` here.
    static constexpr std::string_view event_head = R"(42["m",")", event_tail = R"("])";

    bool is_socket_io = false;
    int const events = ::epoll_create1(0);
    std::deque<Member> members;
    std::int64_t said = 0;
    std::int64_t delivered = 0;
    std::int64_t dropped = 0;
    std::array<std::int64_t, 10'000> delays{}; // histogram with buckets of 0.1 ms

    void join(std::uint16_t port)
    {
        epoll_event wanted{EPOLLIN, {&members.emplace_back(port, is_socket_io)}};
        ::epoll_ctl(events, EPOLL_CTL_ADD, members.back().handle, &wanted);
    }
    void speak() const
    {
        std::string const line = (std::to_string(microseconds()) + std::string(64, ' ')).erase(64);
        members.back().send(
            text, is_socket_io ? std::string(event_head).append(line).append(event_tail) : line);
    }
    // Reads the frames that have arrived, waiting for at most one millisecond.
    void listen()
    {
        std::array<epoll_event, 64> ready;
        for (int i = ::epoll_wait(events, ready.data(), ready.size(), 1); i-- > 0;) {
            Member& member = *static_cast<Member*>(ready[static_cast<std::size_t>(i)].data.ptr);
            if (member.read()) {
                take_frames(member);
            } else {
                ++dropped;
                ::close(member.handle);
            }
        }
    }
    void take_frames(Member& member)
    {
        std::int64_t const now = microseconds();
        std::string_view left = member.unread;
        while (left.size() >= 2 && left.size() >= 2U + static_cast<unsigned char>(left[1])) {
            std::string_view const payload = left.substr(2, static_cast<unsigned char>(left[1]));
            if (std::int64_t sent = 0; left[0] == text) {
                std::from_chars(payload.begin() +
                                    (payload.starts_with(event_head) ? event_head.size() : 0),
                                payload.end(), sent);
                ++delays[std::min(static_cast<std::size_t>(now - sent) / 100, delays.size() - 1)];
                ++delivered;
            } else if (left[0] == ping) {
                member.send(pong, std::string(payload));
            }
            left.remove_prefix(2 + payload.size());
        }
        member.unread.erase(0, member.unread.size() - left.size());
    }
    void run(Load const& load, std::int64_t seconds)
    {
        delivered = said = 0;
        delays = {};
        std::int64_t const start = microseconds();
        for (std::int64_t time = 0; time < seconds * 1'000'000; time = microseconds() - start) {
            std::int64_t const due = load.window != 0
                                         ? delivered + (load.window - 1) * std::ssize(members) + 1
                                         : load.rate * time / 1'000'000;
            for (; said * std::ssize(members) < due; ++said) {
                speak();
            }
            listen();
        }
    }
    void finish_deliveries()
    {
        while (dropped == 0 && delivered < said * std::ssize(members)) {
            listen();
        }
    }
    double percentile_99() const
    {
        std::size_t delay = 0;
        for (std::int64_t sum = 0; sum < delivered * 99 / 100; ++delay) {
            sum += delays[delay];
        }
        return static_cast<double>(delay) / 10;
    }
};

} // namespace

int main(int argc, char** argv)
{
    std::vector<std::string> ports;
    Room room;
    Load load;
    std::int64_t count = 1'000, seconds = 2, warm_up_seconds = 0;
    bool has_deaf = false;
    CLI::App app;
    app.add_option("ports", ports, "ports of the servers")->required();
    app.add_flag("--socket-io", room.is_socket_io, "speak the protocol of Socket.IO");
    janus::detail::add_number(app, "--members", count, "number of members that read");
    app.add_flag("--deaf", has_deaf, "add a member that never reads");
    janus::detail::add_number(app, "--window", load.window, "number of messages in flight");
    janus::detail::add_number(app, "--rate", load.rate, "deliveries per second, without --window");
    janus::detail::add_number(app, "--seconds", seconds, "duration of the run");
    janus::detail::add_number(app, "--warm-up", warm_up_seconds, "seconds of load before the run");
    CLI11_PARSE(app, argc, argv);

    auto const port_of = [&ports](std::size_t member) {
        return static_cast<std::uint16_t>(std::stoi(ports[member % ports.size()]));
    };
    if (rlimit files{}; ::getrlimit(RLIMIT_NOFILE, &files) == 0) {
        files.rlim_cur = files.rlim_max;
        ::setrlimit(RLIMIT_NOFILE, &files);
    }
    while (std::ssize(room.members) < count) {
        room.join(port_of(room.members.size()));
    }
    auto const deaf = has_deaf ? std::make_unique<Member>(port_of(0), room.is_socket_io) : nullptr;
    for (auto const joined = microseconds(); microseconds() < joined + 100'000;) {
        room.listen();
    }
    if (warm_up_seconds != 0) {
        room.run(load, warm_up_seconds);
        room.finish_deliveries();
    }
    std::cout << "ready" << std::endl;
    room.run(load, seconds);
    std::cout << room.delivered << ' ' << room.percentile_99() << ' ' << room.dropped << std::endl;
}
