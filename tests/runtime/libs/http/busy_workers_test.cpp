// Checks that requests are read while workers are busy, although it is the workers that read them.

#include <catch2.hpp>

#include <future>
#include <string>
#include <thread>

#include <arpa/inet.h>
#include <sys/socket.h>
#include <unistd.h>

#include <janus/actor.hpp>
#include <janus/system.hpp>

#include "../../actors/actor/looping.hpp"

namespace busy_workers_test {

// A connection that stays open, so that its later requests involve no accept.
class Client {
public:
    explicit Client(std::int64_t port)
    {
        sockaddr_in address{};
        address.sin_family = AF_INET;
        address.sin_port = htons(static_cast<std::uint16_t>(port));
        address.sin_addr.s_addr = htonl(INADDR_LOOPBACK);
        REQUIRE(::connect(socket_, reinterpret_cast<sockaddr*>(&address), sizeof address) == 0);
        // The network thread may read the first request, but not the second.
        for (int i = 0; i < 2; ++i) {
            send("/");
            REQUIRE(receives_response());
        }
    }
    ~Client() { ::close(socket_); }

    void send(std::string const& path) const
    {
        std::string const request = "GET " + path + " HTTP/1.1\r\nHost: a\r\n\r\n";
        REQUIRE(::send(socket_, request.data(), request.size(), 0) == std::ssize(request));
    }
    bool receives_response() const
    {
        std::string head;
        for (char next = 0; !head.ends_with("\r\n\r\n") && ::recv(socket_, &next, 1, 0) == 1;) {
            head += next;
        }
        return head.starts_with("HTTP/1.1 200");
    }

private:
    int const socket_ = ::socket(AF_INET, SOCK_STREAM, 0);
};

// This server blocks a worker in a request for /block until it has handled a request for /release.
class Server {
public:
    explicit Server(unsigned workers) : system(options_for(workers))
    {
        thread_ = std::thread([this] { system.run([this] { return serve(); }); });
    }
    ~Server()
    {
        server_.stop();
        thread_.join();
    }
    std::int64_t port() const { return server_.port(); }

    janus::ActorSystem system;
    std::promise<void> blocked;

private:
    static janus::Options options_for(unsigned workers)
    {
        janus::Options options;
        options.store = "memory";
        options.workers = workers;
        options.stuck_after = janus::seconds(3'600); // no spare worker may rescue the test
        return options;
    }
    static janus::Task<janus::HttpServer> listen()
    {
        auto listening = janus::http_listen(0, "127.0.0.1");
        janus::Result<janus::HttpServer, janus::HttpError> server = co_await listening;
        co_return server.unwrap();
    }
    janus::Task<bool> serve()
    {
        janus::HttpHandler const handler(
            [this](janus::HttpRequest request) { return handle(std::move(request)); });
        auto serving = server_.serve(handler, janus::Handling::in_parallel);
        janus::Result<void, janus::HttpError> const done = co_await serving;
        co_return done.is_ok();
    }
    janus::Task<janus::HttpResponse> handle(janus::HttpRequest request)
    {
        if (request.path == "/block") {
            blocked.set_value();
            is_released_.wait(false);
        } else if (request.path == "/release") {
            is_released_ = true;
            is_released_.notify_all();
        }
        co_return janus::http_response(200, "", "text/plain");
    }

    std::atomic<bool> is_released_{false};
    janus::HttpServer const server_ = system.run([] { return listen(); });
    std::thread thread_;
};

TEST_CASE("another worker reads requests while a handler blocks its worker", "[http]")
{
    Server server(2);
    Client const first(server.port());
    Client const second(server.port());
    first.send("/block");
    server.blocked.get_future().get();
    second.send("/release");
    CHECK(second.receives_response());
    CHECK(first.receives_response());
}

TEST_CASE("a worker that never runs out of work still reads requests", "[http]")
{
    Server server(1);
    Client const client(server.port());
    auto const spinner = server.system.run([] {
        auto const started = janus::spawn<looping::Looper>("spinner", nullptr);
        started.send(looping::LoopMsg::Forever{});
        return started;
    });
    for (int i = 0; i < 3; ++i) {
        client.send("/");
        CHECK(client.receives_response());
    }
    spinner.kill();
}

} // namespace busy_workers_test
