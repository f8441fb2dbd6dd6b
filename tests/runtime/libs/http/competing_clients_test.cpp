// Tests slow and inconsiderate clients of a simulated server, which is behind a trusted proxy.

#include <catch2.hpp>

#include <deque>

#include <janus/http.hpp>

#include "../../tools/sim/sample_cluster.hpp"
#include "net/connection.hpp"
#include "net/network.hpp"
#include "task/shared_budget.hpp"

namespace competing_clients_test {

using janus::milliseconds;
using janus::NetEvent;
using janus::seconds;
using janus::String;
using janus::detail::Connection;
using janus::detail::Stream;

constexpr std::size_t mebibyte = std::size_t{1} << 20;

inline String served_client()
{
    return janus::detail::ServedClients::client_of(janus::detail::current_cell()).text();
}

// Replies to "large" with 1 MiB, and to any other message with the client that it serves.
struct Responder {
    explicit Responder(janus::NetSocket own) : socket(std::move(own)) {}

    janus::Behaviour run(janus::Mailbox<NetEvent>& inbox)
    {
        for (;;) {
            NetEvent const& event = co_await inbox.next();
            if (janus::holds<NetEvent::Text>(event)) {
                bool const is_large = janus::as<NetEvent::Text>(event).text == "large";
                socket.send(is_large ? String(std::string(mebibyte, 'x')) : served_client());
            }
        }
    }

    janus::NetSocket socket;
};

// Stores the client on whose behalf it handles a message.
struct Callee {
    explicit Callee(String* result) : client(result) {}

    janus::Behaviour run(janus::Mailbox<NetEvent>& inbox)
    {
        for (;;) {
            co_await inbox.next();
            *client = served_client();
        }
    }

    String* client;
};

} // namespace competing_clients_test

template <> struct janus::actor_traits<competing_clients_test::Responder> {
    using message = NetEvent;
    static constexpr std::string_view name = "competing_clients_test.Responder";
};
template <> struct janus::actor_traits<competing_clients_test::Callee> {
    using message = NetEvent;
    static constexpr std::string_view name = "competing_clients_test.Callee";
};

namespace competing_clients_test {

inline janus::Task<janus::Result<janus::ActorRef<NetEvent>, janus::Error>> spawn_responder(
    janus::NetSocket socket)
{
    co_return janus::spawn<Responder>(socket);
}

inline janus::Task<janus::Result<janus::HttpResponse, janus::Error>> handle(
    janus::HttpRequest request)
{
    if (request.path == "/socket") {
        co_return janus::http_websocket(request, janus::NetAccept(&spawn_responder),
                                        {.max_message = 64 * mebibyte});
    }
    if (request.path == "/large") {
        static String const body(std::string(40 * mebibyte, 'x'));
        // A query selects a slightly different body, which the server must count separately.
        co_return janus::http_response(200, body.substring(request.query.len()));
    }
    if (request.path == "/fail") {
        co_return janus::Error(janus::AskError{janus::AskError::Failed{request.query}});
    }
    String client;
    auto const callee = janus::spawn<Callee>(&client);
    auto asking = callee.ask(NetEvent::Eof{});
    (void)co_await asking;
    co_return janus::http_response(200, client, "text/plain");
}

// The proxy's end of one connection. It takes all bytes at once, like a proxy with a large buffer.
struct RawClient {
    void send_text(std::string const& text) const
    {
        stream->write(std::string{'\x81', static_cast<char>(0x80 | text.size()), 0, 0, 0, 0} +
                      text);
    }
    void send_pong() const { stream->write(std::string{'\x8A', '\x80', 0, 0, 0, 0}); }
    // Sends the header of a frame of 32 MiB, and `size` of its bytes.
    void begin_frame(std::size_t size) const
    {
        stream->write(std::string{'\x82', '\xFF', 0, 0, 0, 0, 2, 0, 0, 0, 0, 0, 0, 0});
        stream->write(std::string(size, 'x'));
    }

    std::unique_ptr<Stream> stream;
    std::string received;
    bool has_ended = false;
    bool is_reading = true;
};

class Server : public world_test::Cluster {
public:
    explicit Server(janus::HttpServerOptions options = {}) : Cluster(1, behind_proxy())
    {
        runtime().metrics.enable({});
        janus::detail::start_function(runtime(), serve(std::move(options)), true);
        pass(milliseconds(10));
    }
    Server(Server const&) = delete;
    ~Server()
    {
        clients_.clear();
        CHECK(finish() == "");
    }

    janus::detail::Runtime& runtime() { return world.node(0).runtime(); }
    void settle() { pass(seconds(1)); }

    RawClient& request(std::string const& line, std::string const& from, std::string const& headers)
    {
        RawClient& client = clients_.emplace_back();
        client.is_reading = !line.starts_with("GET /large");
        runtime().sockets->connect("localhost:80", [&](std::unique_ptr<Stream> stream, bool) {
            client.stream = std::move(stream);
            client.stream->read([&client](std::string_view piece) {
                client.received += piece;
                client.has_ended = piece.empty();
                if (!client.is_reading) {
                    client.stream->pause_reading(true);
                }
            });
            client.stream->write(fmt::format(
                "{} HTTP/1.1\r\nHost: x\r\nX-Forwarded-For: {}\r\n{}\r\n", line, from, headers));
        });
        settle();
        return client;
    }
    RawClient& download(std::size_t body, std::string const& from)
    {
        return request("GET /large?" + std::string(body, 'x'), from, "");
    }
    RawClient& post(std::string const& from, std::size_t length)
    {
        return request("POST /", from, fmt::format("Content-Length: {}\r\n", length));
    }
    RawClient& open_socket(std::string const& from)
    {
        return request("GET /socket", from,
                       "Connection: upgrade\r\nUpgrade: websocket\r\nSec-WebSocket-Version: 13\r\n"
                       "Sec-WebSocket-Key: AAAAAAAAAAAAAAAAAAAAAA==\r\n");
    }
    bool has_metric(std::string const& reason, int count)
    {
        return runtime().metrics.text().find(fmt::format(
                   "janus_connections_evicted_total{{reason=\"{}\"}} {}\n", reason, count)) !=
               std::string::npos;
    }

private:
    static janus::detail::World::Settings behind_proxy()
    {
        janus::detail::World::Settings made = settings(1, "none");
        made.limits.milliseconds = janus::days(1).millis();
        made.options.trusted_proxies = {"127.0.0.1"};
        return made;
    }
    static janus::Behaviour serve(janus::HttpServerOptions options)
    {
        auto serving = janus::http_serve(80, janus::HttpHandler(&handle), options);
        (void)co_await serving;
    }

    std::deque<RawClient> clients_;
};

TEST_CASE("a client that holds all connections loses one to a newcomer", "[http]")
{
    Server server({.max_connections = 6});
    RawClient& earlier = server.open_socket("10.0.0.3");
    std::vector<RawClient*> hoarded;
    for (int i = 0; i < 5; ++i) {
        hoarded.push_back(&server.open_socket(fmt::format("2001:db8:1:{}::1", i)));
    }
    CHECK(server.request("GET /", "10.0.0.2", "").received.ends_with("\r\n\r\n10.0.0.2"));
    CHECK(std::ranges::count(hoarded, true, &RawClient::has_ended) == 1);
    CHECK(server.has_metric("connection_limit", 1));
    CHECK(server.log.has("`max_connections` (closed a connection of 2001:db8:1:"));
    earlier.send_text("who");
    server.settle();
    CHECK(earlier.received.ends_with("10.0.0.3"));
}

TEST_CASE("a client that holds all memory for bodies loses a body to a newcomer", "[http]")
{
    Server server({.limits = {.max_body = 100'000}});
    std::vector<RawClient*> hoarded;
    for (int i = 0; i < 8; ++i) {
        hoarded.push_back(&server.post("10.0.0.1", 100'000));
    }
    for (RawClient const* const client : hoarded) {
        client->stream->write(std::string(99'000, 'x'));
    }
    RawClient& honest = server.post("10.0.0.2", 100'000);
    honest.stream->write(std::string(100'000, 'x'));
    server.settle();
    CHECK(honest.received.starts_with("HTTP/1.1 200"));
    CHECK(std::ranges::count_if(hoarded, [](RawClient const* client) {
              return client->received.starts_with("HTTP/1.1 503");
          }) == 1);
    CHECK(server.has_metric("memory", 1));
    CHECK(server.log.has("`max_body` (closed a connection of 10.0.0.1)"));
}

TEST_CASE("a refused key that the handler passes on is the client's mistake", "[http]")
{
    Server server;
    auto const status_for = [&](std::string const& name) {
        return server.request("GET /fail?" + name, "10.0.0.1", "").received.substr(9, 3);
    };
    CHECK(status_for("KeyReused") == "422");
    CHECK(status_for("KeyTooLong") == "400");
    CHECK(status_for("MessageTooLarge") == "500"); // A workflow that has run can fail with it too.
    CHECK(status_for("KeyNotSupported") == "500");
}

TEST_CASE("a body that responses share counts once, until the last of them ends", "[http]")
{
    Server server({.limits = {.timeout = seconds(300)}});
    for (int i = 0; i < 10; ++i) {
        server.download(0, fmt::format("10.0.1.{}", i));
    }
    for (std::size_t body = 1; body < 6; ++body) {
        RawClient const& first = server.download(body, "10.0.0.1");
        server.download(body, "10.0.0.1");
        first.stream->abort();
        server.settle();
    }
    CHECK(!server.log.has("slow clients"));
    server.download(6, "10.0.0.2");
    CHECK(server.has_metric("memory", 1));
    CHECK(server.log.has("slow clients takes too much memory (closed a connection of 10.0.0.1)"));
}

TEST_CASE("a client that reads no responses cannot hold more than the node's limit", "[http]")
{
    Server server;
    for (std::size_t i = 0; i < 6; ++i) {
        server.download(i, "10.0.0.1");
    }
    CHECK(!server.log.has("slow clients"));
    server.download(6, "10.0.0.2");
    CHECK(server.has_metric("memory", 1));
    CHECK(server.log.has("slow clients takes too much memory (closed a connection of 10.0.0.1)"));
    server.download(7, "10.0.0.1");
    CHECK(server.has_metric("memory", 2));
    CHECK(server.request("GET /", "10.0.0.1", "").received.ends_with("\r\n\r\n10.0.0.1"));
}

TEST_CASE("the oldest partial message survives a flood from another client", "[http]")
{
    Server server;
    RawClient& honest = server.open_socket("10.0.0.2");
    std::vector<RawClient*> hoarded;
    for (int i = 0; i < 5; ++i) {
        hoarded.push_back(&server.open_socket("10.0.0.1"));
    }
    honest.begin_frame(10'000);
    server.settle();
    for (RawClient const* const client : hoarded) {
        client->begin_frame(26 * mebibyte);
    }
    server.pass(seconds(3));
    CHECK(!honest.has_ended);
    CHECK(std::ranges::count(hoarded, true, &RawClient::has_ended) == 1);
}

TEST_CASE("a body and a message of 1 MiB arrive at 50 kbit/s", "[http]")
{
    Server server;
    RawClient& socket = server.open_socket("10.0.0.2");
    RawClient& upload = server.post("10.0.0.2", mebibyte);
    socket.stream->write(std::string{'\x81', '\xFF', 0, 0, 0, 0, 0, 0x10, 0, 0, 0, 0, 0, 0});
    for (std::size_t left = mebibyte; left != 0;) {
        std::string const piece(std::min<std::size_t>(left, 6'250), 'x');
        left -= piece.size();
        socket.stream->write(piece);
        upload.stream->write(piece);
        server.settle();
    }
    CHECK(upload.received.starts_with("HTTP/1.1 200"));
    CHECK(socket.received.ends_with("10.0.0.2"));
}

TEST_CASE("a pong may wait behind a large message in the buffer of a proxy", "[http]")
{
    Server server;
    RawClient& slow = server.open_socket("10.0.0.2");
    RawClient& dead = server.open_socket("10.0.0.3");
    RawClient& confirmed = server.open_socket("10.0.0.4");
    for (RawClient const* const client : {&slow, &dead, &confirmed}) {
        client->send_text("large");
    }
    server.pass(seconds(40));
    confirmed.send_pong();
    server.pass(seconds(130)); // 1 MiB takes 168 s at 50 kbit/s
    CHECK(confirmed.has_ended);
    for (int i = 0; i < 16; ++i) {
        slow.send_pong();
        server.pass(seconds(25));
    }
    CHECK(!slow.has_ended);
    CHECK(dead.has_ended);
}

// A stream whose operating system has buffered 4 MiB, and accepts more only when that has been
// read.
class BufferedStream final : public Stream {
public:
    BufferedStream(janus::detail::Runtime& runtime, std::size_t bytes_per_second)
        : runtime_(runtime), bytes_per_second_(bytes_per_second)
    {}

    std::size_t unacknowledged() override
    {
        auto const elapsed_ms = static_cast<std::size_t>(runtime_.elapsed_milliseconds() - start_);
        return 4 * mebibyte - std::min(4 * mebibyte, elapsed_ms * bytes_per_second_ / 1'000);
    }
    std::size_t unsent() override { return unacknowledged() != 0 ? 1'000 : 0; }
    void read(Received) override {}
    void write(std::string_view) override {}
    void pause_reading(bool) override {}
    void on_sent(std::function<void()>) override {}
    void finish() override {}
    void abort() override {}
    std::string failure() override { return {}; }
    std::string other_address() override { return "10.0.0.2:1"; }

private:
    janus::detail::Runtime& runtime_;
    std::size_t const bytes_per_second_;
    std::int64_t const start_ = runtime_.elapsed_milliseconds();
};

TEST_CASE("a response continues while the client reads what the kernel has buffered", "[http]")
{
    Server server;
    auto const is_sent_at = [&](std::size_t bytes_per_second) {
        auto const connection = Connection::open(
            nullptr, std::make_unique<BufferedStream>(server.runtime(), bytes_per_second),
            server.runtime(), Connection::Side::server);
        return server.world.node(0)
            .run([&] { return janus::detail::as_result(connection->sent(30'000)); })
            .is_ok();
    };
    CHECK(is_sent_at(6'250));
    CHECK(!is_sent_at(100));
}

} // namespace competing_clients_test
