#pragma once
// HTTP/1.1 and WebSocket, client and server: Janus's `std.net.http`; see docs/guides/sockets.md.
// What waits holds no worker, and is awaited in an actor, a task or `main`. Times are in
// milliseconds.

#include <janus/hash_map.hpp>
#include <janus/json.hpp>
#include <janus/net.hpp>

namespace janus {

using HttpError = NetError;

namespace detail {
class BodyWriter;
class ClientExchange;
struct StreamedBody;
} // namespace detail

/// A file in a multipart form. The client chooses all of its fields, so none can be trusted.
struct HttpUpload {
    String name;         ///< The name of the form field.
    String filename;     ///< Without directories; it may be empty.
    String content_type; ///< `text/plain` if the client has named none.
    String content;      ///< The bytes of the file, which need not be UTF-8.

    friend bool operator==(HttpUpload const&, HttpUpload const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("name", name);
        archive& boost::serialization::make_nvp("filename", filename);
        archive& boost::serialization::make_nvp("content_type", content_type);
        archive& boost::serialization::make_nvp("content", content);
    }
};

// Names of headers are in lower case.
struct HttpRequest {
    String method;
    String path;  // without what follows `?`
    String query; // what follows it, as sent
    HashMap<String, String> headers;
    String body;
    /// The client's `host:port`. Behind a trusted proxy it is the address that the proxy reports,
    /// with the port 0 if the proxy reports none.
    String client = {};
    /// The host and the scheme that the client used according to a trusted proxy, or empty.
    String forwarded_host = {};
    String forwarded_scheme = {};

    // In any spelling of its name; null if it was not sent.
    Option<String> header(String const& name) const
    {
        return headers.get(name.to_ascii_lowercase());
    }
    String address() const { return client; }
    // All decoded. Of the path, without empty ones.
    List<String> segments() const;
    /// Returns the decoded query parameters. A repeated name has its last value.
    HashMap<String, String> params() const;
    Option<String> param(String const& name) const { return params().get(name); }
    /// Returns every value of a query parameter, in the order in which they were sent.
    List<String> param_values(String const& name) const;
    /// Returns the decoded fields of a URL-encoded or multipart body. A repeated name has its last
    /// value. Only the first 10,000 fields are read, also by the next two functions.
    HashMap<String, String> form() const;
    /// Returns every value of a form field, in the order in which they were sent.
    List<String> form_values(String const& name) const;
    /// Returns the files of a multipart body, in the order in which they were sent.
    List<HttpUpload> uploads() const;
    /// Returns the percent-decoded value of the first cookie with this name, or null. Browsers
    /// send the cookie with the most specific path first.
    Option<String> cookie(String const& name) const;

    friend bool operator==(HttpRequest const&, HttpRequest const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("method", method);
        archive& boost::serialization::make_nvp("path", path);
        archive& boost::serialization::make_nvp("query", query);
        archive& boost::serialization::make_nvp("headers", headers);
        archive& boost::serialization::make_nvp("body", body);
    }
};

struct HttpResponse {
    std::int64_t status = 200;
    HashMap<String, String> headers;
    String body;
    List<String> set_cookies = {}; // each needs a line of its own
    std::shared_ptr<detail::StreamedBody const> streamed_body =
        {}; // in place of the body; stays on its node

    // In any spelling of its name; null if it was not sent.
    Option<String> header(String const& name) const
    {
        return headers.get(name.to_ascii_lowercase());
    }
    HttpResponse with_header(String const& name, String const& value) const;
    // The value is percent-encoded; `attributes` are taken as they are.
    HttpResponse with_cookie(String const& name, String const& value,
                             String const& attributes) const;
    /// Returns the percent-decoded value that the response sets last for this name, or null.
    Option<String> cookie(String const& name) const;

    friend bool operator==(HttpResponse const&, HttpResponse const&) = default;
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& boost::serialization::make_nvp("status", status);
        archive& boost::serialization::make_nvp("headers", headers);
        archive& boost::serialization::make_nvp("body", body);
    }
};

template <> struct type_info<HttpUpload> {
    static constexpr std::string_view name = "HttpUpload";
};
template <> struct type_info<HttpRequest> {
    static constexpr std::string_view name = "HttpRequest";
};
template <> struct type_info<HttpResponse> {
    static constexpr std::string_view name = "HttpResponse";
};

// One that fails or panics answers 500; the log says why.
using HttpHandler = Function<Task<Result<HttpResponse, Error>>(HttpRequest)>;

// A handler that shares no variable with anybody may run on all workers at once.
enum class Handling : std::uint8_t { on_one_strand, in_parallel };

struct HttpLimits {
    std::int64_t max_head = 8 * 1024;         // more bytes are answered with 431
    std::int64_t max_body = 16 * 1024 * 1024; // with 413
    std::int64_t timeout = 30'000;            // for a head, or 64 KiB of a body; with 408
};

// A listening server; a handle, copies are the same server. It stops listening when the last copy
// is gone.
class HttpServer {
public:
    HttpServer() = default;

    std::int64_t port() const;
    // Answers requests until the server is stopped and every answer is sent. Each connection has a
    // task, by default one that takes turns with whoever serves. Told to give up, it finishes the
    // requests it has, for as long as an actor may take to stop, and leaves the connections to the
    // next one who serves.
    NetTask<> serve(HttpHandler handler, Handling handling = {}) const;
    // Requests that have come in are still answered, and sockets stay open.
    void stop() const;

    String to_text() const;
    friend bool operator==(HttpServer const&, HttpServer const&) = default;

    // Of the implementation.
    struct State;
    explicit HttpServer(std::shared_ptr<State> state) : state_(std::move(state)) {}

private:
    std::shared_ptr<State> state_;
};

// Port 0 takes any free one.
NetTask<HttpServer> http_listen(std::int64_t port, String address,
                                std::int64_t max_head = HttpLimits().max_head,
                                std::int64_t max_body = HttpLimits().max_body,
                                std::int64_t timeout = HttpLimits().timeout, String tls = {},
                                std::int64_t max_connections = default_max_connections);
// listen and serve in one, on all addresses.
NetTask<> http_serve(std::int64_t port, HttpHandler handler,
                     std::int64_t max_head = HttpLimits().max_head,
                     std::int64_t max_body = HttpLimits().max_body,
                     std::int64_t timeout = HttpLimits().timeout, String tls = {},
                     std::int64_t max_connections = default_max_connections,
                     Handling handling = {});

// The body of an answer that is being sent. One writes at a time.
class HttpBody {
public:
    HttpBody() = default;
    explicit HttpBody(std::shared_ptr<detail::BodyWriter> writer) : writer_(std::move(writer)) {}

    // Until the network has taken it. Fails if the client is gone, or the answer over.
    NetTask<> write(String const& part) const;

    String to_text() const { return "Body"; }
    friend bool operator==(HttpBody const&, HttpBody const&) = default;

private:
    std::shared_ptr<detail::BodyWriter> writer_;
};
using HttpProducer = Function<Task<Result<void, Error>>(HttpBody)>;

// If `produce` fails the connection is cut, so that no client takes a part for the whole.
HttpResponse http_stream(HttpProducer produce, String const& content_type, std::int64_t status);
// The connection becomes a socket, whose messages are server-sent events.
HttpResponse http_events(NetAccept accept, NetSlow slow, std::int64_t outbox);
// Likewise a WebSocket, or the refusal of a request that is no handshake, or comes from a page of
// another site than this one and `origins`.
HttpResponse http_websocket(HttpRequest const& request, NetAccept accept,
                            List<String> const& protocols = {}, List<String> const& origins = {},
                            bool compress = false, NetSlow slow = {},
                            std::int64_t outbox = default_outbox,
                            std::int64_t max_message = default_max_message,
                            std::int64_t idle = 60'000);
// The file below the folder that the path names behind `prefix`.
Task<HttpResponse> http_files(String folder, HttpRequest request, String prefix);
HttpResponse http_redirect(String const& location, std::int64_t status);

// `timeout` is for all of it. `tls` counts for https only.
NetTask<HttpResponse> http_get(String url, std::int64_t timeout, String tls = "system");
NetTask<HttpResponse> http_post(String url, String body, String content_type, std::int64_t timeout,
                                String tls = "system");
NetTask<HttpResponse> http_request(String method, String url, HashMap<String, String> headers,
                                   String body, std::int64_t timeout, String tls = "system",
                                   std::int64_t redirects = 10);

// A request whose body and answer go in parts; a handle. One uses it at a time, in this order.
class HttpCall {
public:
    HttpCall() = default;
    explicit HttpCall(std::shared_ptr<detail::ClientExchange> exchange)
        : exchange_(std::move(exchange))
    {}

    NetTask<> write(String const& part) const;
    // Ends the request. The answer has no body.
    NetTask<HttpResponse> response() const;
    // Null at the end.
    NetTask<Option<String>> read() const;

    String to_text() const { return "Call"; }
    friend bool operator==(HttpCall const&, HttpCall const&) = default;

private:
    std::shared_ptr<detail::ClientExchange> exchange_;
};
// `timeout` is for each step. It follows no redirect.
NetTask<HttpCall> http_open(String method, String url, HashMap<String, String> headers,
                            std::int64_t timeout, String tls);

// A WebSocket to ws://… or wss://….
NetTask<NetSocket> http_connect(String url, NetAccept accept, List<String> protocols,
                                HashMap<String, String> headers, bool compress, String tls,
                                NetSlow slow, std::int64_t outbox, std::int64_t max_message,
                                std::int64_t idle, std::int64_t timeout);

HttpResponse http_response(std::int64_t status, String const& body, String const& content_type);

template <class T> HttpResponse http_json(T const& value, std::int64_t status)
{
    return http_response(status, json_stringify(value), "application/json");
}

} // namespace janus
