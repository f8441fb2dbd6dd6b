// Tests the bytes that the HTTP library exchanges with clients and servers that do not use it.

#include <catch2.hpp>

#include <atomic>
#include <deque>
#include <string>
#include <string_view>
#include <thread>

#include <boost/asio/io_context.hpp>
#include <boost/asio/ip/tcp.hpp>
#include <boost/asio/read.hpp>
#include <boost/asio/read_until.hpp>
#include <boost/asio/write.hpp>
#include <janus/actor.hpp>
#include <janus/system.hpp>

namespace {

using Tcp = boost::asio::ip::tcp;

janus::Options without_store()
{
    janus::Options options;
    options.store = "memory";
    return options;
}

class CountingLog final : public janus::Log {
public:
    void write(janus::LogLevel, std::string_view) noexcept override { ++lines; }
    std::atomic<int> lines{0};
};

janus::Task<janus::Result<janus::HttpResponse, janus::Error>> tell_size(janus::HttpRequest request)
{
    if (request.path == "/timeout") {
        co_return janus::Error(janus::String("Timeout"));
    }
    if (request.path == "/outage") {
        co_return janus::Error(janus::AskError{janus::AskError::Timeout{}});
    }
    std::string const text = request.method.to_std() + ' ' + request.path.to_std() + ' ' +
                             std::to_string(request.body.len());
    co_return janus::http_response(200, text, "text/plain");
}

// A server on its own thread. It limits a head to 500 bytes and a body to 100,000 bytes.
class Server {
public:
    explicit Server(std::int64_t timeout = 30'000)
        : server_(system_
                      .run([=] {
                          return janus::http_listen(
                              0, "127.0.0.1",
                              {.limits = {500, 100'000, janus::milliseconds(timeout)}});
                      })
                      .unwrap()),
          thread_([this] {
              static_cast<void>(
                  system_.run([this] { return server_.serve(janus::HttpHandler(&tell_size)); }));
          })
    {}
    Server(Server const&) = delete;
    Server& operator=(Server const&) = delete;
    ~Server()
    {
        server_.stop();
        thread_.join();
    }

    std::int64_t port() const { return server_.port(); }
    int logged_lines() const { return log_.lines; }

private:
    CountingLog log_;
    janus::ActorSystem system_{without_store(), {.log = &log_}};
    janus::HttpServer server_;
    std::thread thread_;
};

Tcp::endpoint place_of(Server const& server)
{
    return {boost::asio::ip::address_v4::loopback(), static_cast<std::uint16_t>(server.port())};
}

class RawClient {
public:
    explicit RawClient(Server const& server) { socket_.connect(place_of(server)); }
    void send(std::string const& text) { boost::asio::write(socket_, boost::asio::buffer(text)); }
    // Reads up to and including the first empty line.
    std::string head()
    {
        std::string text;
        std::size_t const size =
            boost::asio::read_until(socket_, boost::asio::dynamic_buffer(text), "\r\n\r\n");
        return text.substr(0, size);
    }
    // Reads until the server closes the connection.
    std::string rest()
    {
        std::string text;
        boost::system::error_code error;
        boost::asio::read(socket_, boost::asio::dynamic_buffer(text), error);
        CHECK(error == boost::asio::error::eof);
        return text;
    }
    std::string reaction(std::string const& text)
    {
        send(text);
        return rest().substr(0, 12);
    }

private:
    boost::asio::io_context context_;
    Tcp::socket socket_{context_};
};

// Sends a request to a server that responds with the raw bytes `answer` and closes the connection.
// Returns the client's result as text.
std::string answer_by(std::string const& answer, janus::String const& method)
{
    boost::asio::io_context context;
    Tcp::acceptor acceptor(context, {boost::asio::ip::address_v4::loopback(), 0});
    std::thread server([&] {
        Tcp::socket socket = acceptor.accept();
        std::string head;
        boost::asio::read_until(socket, boost::asio::dynamic_buffer(head), "\r\n\r\n");
        boost::asio::write(socket, boost::asio::buffer(answer));
    });
    janus::ActorSystem system(without_store());
    std::string const url =
        "http://127.0.0.1:" + std::to_string(acceptor.local_endpoint().port()) + "/";
    auto const got = system.run([&] {
        return janus::http_request(method, janus::String(url), "", {.timeout = janus::seconds(10)});
    });
    server.join();
    return got.is_ok() ? std::to_string(got->status) + " " + got->body.to_std()
                       : janus::error_name(got.error()).to_std();
}

} // namespace

TEST_CASE("a request that the server rejects gets an error response", "[http]")
{
    Server const server;
    std::string const head = "POST / HTTP/1.1\r\nHost: x\r\n";
    CHECK(RawClient(server).reaction("GET / HTTP/1.1\r\n\r\n") == "HTTP/1.1 400");
    CHECK(RawClient(server).reaction("hello\r\n\r\n") == "HTTP/1.1 400");
    CHECK(RawClient(server).reaction("GET / HTTP/1.1\r\nX: " + std::string(600, 'x') +
                                     "\r\n\r\n") == "HTTP/1.1 431");
    CHECK(RawClient(server).reaction("GET /" + std::string(600, 'x')) == "HTTP/1.1 431");
    CHECK(RawClient(server).reaction(head + "Content-Length: 100001\r\n\r\n") == "HTTP/1.1 413");
    CHECK(RawClient(server).reaction(head + "Content-Length: -1\r\n\r\n") == "HTTP/1.1 400");
    CHECK(RawClient(server).reaction(head + "Expect: money\r\nContent-Length: 1\r\n\r\n") ==
          "HTTP/1.1 417");
    CHECK(RawClient(server).reaction(head + "Transfer-Encoding: chunked\r\n\r\n186a1\r\n" +
                                     std::string(100'001, 'x') + "\r\n0\r\n\r\n") ==
          "HTTP/1.1 413");
}

TEST_CASE("a request target is a path or a valid URL", "[http]")
{
    Server const server;
    auto const response_to = [&](std::string const& start) {
        RawClient client(server);
        client.send(start + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
        return client.rest();
    };
    CHECK(response_to("GET http://x/a%2Fb?c").ends_with("GET /a%2Fb 0"));
    CHECK(response_to("GET http://x?c=/d").ends_with("GET / 0"));
    CHECK(response_to("GET //a/b?c=http://d/e").ends_with("GET /a/b 0"));
    CHECK(response_to("GET /%7Ea%20%%41/").ends_with("GET /~a%20%25A/ 0"));
    CHECK(response_to("GET /%c3%a9%2fa/%2e%2e/b").ends_with("GET /%C3%A9%2Fa/../b 0"));
    CHECK(response_to("GET /%40a%3Ab/@a:b/[%5b").ends_with("GET /@a:b/@a:b/%5B%5B 0"));
    CHECK(response_to("OPTIONS *").ends_with("OPTIONS * 0"));
    for (std::string const target :
         {"a?b=http://x/c", "a/b", "http://x:y/c", "http:///c", "a:/b"}) {
        CAPTURE(target);
        CHECK(response_to("GET " + target).starts_with("HTTP/1.1 400"));
    }
}

TEST_CASE("a client that is still sending a refused body can read the refusal", "[http]")
{
    Server const server;
    RawClient client(server);
    client.send("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 30000000\r\n\r\n");
    client.send(std::string(30'000'000, 'x'));
    CHECK(client.rest().starts_with("HTTP/1.1 413 Payload Too Large\r\n"));
}

TEST_CASE("a client that expects 100-continue is told to continue", "[http]")
{
    Server const server;
    RawClient client(server);
    client.send("POST /a HTTP/1.1\r\nHost: x\r\nExpect: 100-continue\r\nContent-Length: 5\r\n\r\n");
    CHECK(client.head() == "HTTP/1.1 100 Continue\r\n\r\n");
    client.send("12345");
    CHECK(client.head().starts_with("HTTP/1.1 200 OK\r\n"));
}

TEST_CASE("a slow client gets a timeout response, and an idle one does not", "[http]")
{
    Server const server(1);
    RawClient idle(server);
    CHECK(RawClient(server).reaction("GET / HT") == "HTTP/1.1 408");
    CHECK(RawClient(server).reaction("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 9\r\n\r\n1") ==
          "HTTP/1.1 408");
    idle.send("GET /b HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n");
    CHECK(idle.rest().ends_with("\r\n\r\nGET /b 0"));
}

TEST_CASE("unfinished bodies take no more memory than a few whole ones", "[http]")
{
    Server const server;
    boost::asio::io_context context;
    std::deque<Tcp::socket> clients;
    for (int i = 0; i < 9; ++i) {
        Tcp::socket& client = clients.emplace_back(context);
        client.connect(place_of(server));
        boost::asio::write(
            client,
            boost::asio::buffer("POST / HTTP/1.1\r\nHost: x\r\nContent-Length: 100000\r\n\r\n" +
                                std::string(99'000, 'x')));
    }
    std::string answer(12, ' ');
    for (Tcp::socket& client : clients) {
        client.async_wait(Tcp::socket::wait_read, [&](boost::system::error_code error) {
            if (!error) {
                boost::asio::read(client, boost::asio::buffer(answer));
            }
        });
    }
    context.run_one(); // waits until one of the clients has a response
    CHECK(answer == "HTTP/1.1 503");
    CHECK(RawClient(server).reaction("GET / HTTP/1.1\r\nHost: x\r\nConnection: close\r\n\r\n") ==
          "HTTP/1.1 200");
}

TEST_CASE("pipelined requests get their responses in order", "[http]")
{
    Server const server;
    RawClient client(server);
    client.send("POST /a HTTP/1.1\r\nHost: x\r\nContent-Length: 2\r\n\r\nxyHEAD /b "
                "HTTP/1.1\r\nHost: x\r\n\r\n"
                "GET /c HTTP/1.0\r\n\r\n");
    std::string const answers = client.rest();
    CHECK(answers.find("\r\n\r\nPOST /a 2HTTP/1.1 200 OK\r\n") != std::string::npos);
    CHECK(answers.find("Content-Length: 9\r\n\r\nHTTP/1.0 200 OK\r\n") != std::string::npos);
    CHECK(answers.ends_with("\r\n\r\nGET /c 0"));
}

TEST_CASE("an ask that times out makes the service unavailable", "[http]")
{
    Server const server;
    CHECK(RawClient(server).reaction("GET /outage HTTP/1.0\r\n\r\n") == "HTTP/1.0 503");
}

TEST_CASE("requests that keep failing do not flood the log", "[http]")
{
    constexpr int requests = 1'000;
    Server const server;
    for (int i = 0; i < requests; ++i) {
        REQUIRE(RawClient(server).reaction("GET /timeout HTTP/1.0\r\n\r\n") == "HTTP/1.0 500");
    }
    CHECK(server.logged_lines() > 0);
    CHECK(server.logged_lines() < requests);
}

TEST_CASE("the client waits for the final response after interim ones", "[http]")
{
    std::string const interim =
        "HTTP/1.1 100 Continue\r\n\r\nHTTP/1.1 103 Early Hints\r\nLink: </a>\r\n\r\n";
    CHECK(answer_by(interim + "HTTP/1.1 200 OK\r\nContent-Length: 2\r\n\r\nok", "GET") == "200 ok");
    CHECK(answer_by(interim + "HTTP/1.1 404 Not Found\r\n\r\nno", "GET") == "404 no");
}

TEST_CASE("the client expects no body where there is none", "[http]")
{
    std::string const length = "Content-Length: 500\r\n\r\n";
    CHECK(answer_by("HTTP/1.1 200 OK\r\n" + length, "HEAD") == "200 ");
    CHECK(answer_by("HTTP/1.1 304 Not Modified\r\n" + length, "GET") == "304 ");
    CHECK(answer_by("HTTP/1.1 204 No Content\r\n\r\n", "GET") == "204 ");
}
