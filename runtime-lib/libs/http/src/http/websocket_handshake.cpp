// The opening handshake of a WebSocket (RFC 6455, section 4), for servers and clients.

#include <fmt/format.h>
#include <openssl/sha.h>

#include <janus/values/prelude.hpp>

#include "http/client_exchange.hpp"
#include "http/header_values.hpp"
#include "http/origin.hpp"
#include "http/websocket_deflate.hpp"
#include "http/websocket_frames.hpp"
#include "net/sockets.hpp"

namespace janus {

namespace detail {

namespace {

String websocket_accept_key(String const& key)
{
    std::string const text = key.to_std() + "258EAFA5-E914-47DA-95CA-C5AB0DC85B11";
    std::string digest(SHA_DIGEST_LENGTH, '\0');
    SHA1(reinterpret_cast<unsigned char const*>(text.data()), text.size(),
         reinterpret_cast<unsigned char*>(digest.data()));
    return base64_encode(String(digest), false);
}

// The origin must be checked, because a browser sends the user's cookies with a handshake that any
// site's page has started.
bool is_trusted(HttpRequest const& request, List<String> const& origins)
{
    Option<String> const origin = request.header("origin");
    return !origin || origins.contains("*") || origins.contains(*origin) ||
           is_same_origin(request, *origin);
}

Option<HttpResponse> handshake_rejection(HttpRequest const& request, List<String> const& origins)
{
    if (!has_token(request.header("upgrade"), "websocket") ||
        !has_token(request.header("sec-websocket-version"), "13")) {
        return error_response(426, "this resource requires WebSocket version 13")
            .with_header("upgrade", "websocket")
            .with_header("sec-websocket-version", "13");
    }
    auto const key = base64_decode(request.header("sec-websocket-key").unwrap_or(""));
    if (request.method != "GET" || !has_token(request.header("connection"), "upgrade") ||
        key.is_error() || key->len() != 16) {
        return error_response(400, "invalid WebSocket handshake");
    }
    if (!is_trusted(request, origins)) {
        current_cell().runtime->warn(
            fmt::format("http: refused a WebSocket from the origin {}; allow it with `origins`, or "
                        "name the proxy in front of this server with --trusted-proxies",
                        request.header("origin")->view()));
        return error_response(403, "cross-origin requests are not allowed");
    }
    return none;
}

struct WebSocketCall {
    String url;
    HashMap<String, String> headers;
    List<String> protocols;
    String tls;
    WebSocketParameters parameters;
    SocketSettings settings;
    String key = {};

    void offer()
    {
        key = base64_encode(crypto_random(16), false);
        headers.set("connection", "Upgrade");
        headers.set("upgrade", "websocket");
        headers.set("sec-websocket-version", "13");
        headers.set("sec-websocket-key", key);
        if (!protocols.is_empty()) {
            headers.set("sec-websocket-protocol", join(protocols, ", "));
        }
        if (parameters.compresses) {
            headers.set("sec-websocket-extensions", deflate_offer);
        }
    }

    void agree(HttpResponse const& response)
    {
        if (response.status != 101) {
            fail_because(fmt::format("the server responded with status {} instead of opening a "
                                     "WebSocket",
                                     response.status));
        }
        auto const expect = [](bool is_valid, std::string_view header) {
            if (!is_valid) {
                fail_because(fmt::format("the server's handshake has a wrong {} header", header));
            }
        };
        Option<String> const extensions = response.header("sec-websocket-extensions");
        settings.protocol = response.header("sec-websocket-protocol").unwrap_or("");
        expect(response.header("upgrade").unwrap_or("").eq_ignore_ascii_case("websocket"),
               "Upgrade");
        expect(has_token(response.header("connection"), "upgrade"), "Connection");
        expect(response.header("sec-websocket-accept").unwrap_or("") == websocket_accept_key(key),
               "Sec-WebSocket-Accept");
        expect(!extensions || (parameters.compresses && is_valid_deflate_response(*extensions)),
               "Sec-WebSocket-Extensions");
        expect(settings.protocol.is_empty() || protocols.contains(settings.protocol),
               "Sec-WebSocket-Protocol");
        parameters.compresses = extensions.is_some();
    }
};

Task<NetSocket> dial_websocket(WebSocketCall call, NetAccept accept, std::int64_t timeout)
{
    call.offer();
    ClientExchange exchange(
        "GET", call.url.starts_with("ws") ? String("http") + call.url.substring(2) : call.url,
        call.headers, call.tls);
    exchange.deadline = deadline_in(timeout);
    auto connecting = exchange.connect(false);
    co_await connecting;
    auto reading = exchange.read_head();
    HttpResponse const response = co_await reading;
    call.agree(response);
    auto opening = open_socket(exchange.take_connection(), websocket_framing(call.parameters),
                               call.settings, accept);
    NetSocket const socket = co_await opening;
    co_return socket;
}

} // namespace

} // namespace detail

HttpResponse http_websocket(HttpRequest const& request, NetAccept accept,
                            HttpWebSocketOptions const& options)
{
    if (Option<HttpResponse> const refused =
            detail::handshake_rejection(request, options.origins)) {
        return *refused;
    }
    HttpResponse made{101, {{"connection", "Upgrade"}, {"upgrade", "websocket"}}, {}};
    made.headers.set("sec-websocket-accept",
                     detail::websocket_accept_key(*request.header("sec-websocket-key")));
    std::int64_t const idle_ms = options.idle.millis();
    detail::SocketSettings settings{.slow = options.slow,
                                    .outbox = options.outbox,
                                    .idle = idle_ms,
                                    .ping = idle_ms / 2,
                                    .was_accepted = true};
    String const wanted = request.header("sec-websocket-protocol").unwrap_or("");
    for (String const& protocol : options.protocols) {
        if (std::ranges::count(detail::list_elements(wanted), protocol.view()) != 0) {
            made.headers.set("sec-websocket-protocol", settings.protocol = protocol);
            break;
        }
    }
    String const offers =
        options.compress ? request.header("sec-websocket-extensions").unwrap_or("") : "";
    std::optional<std::string> const extension = detail::accept_deflate_offer(offers);
    detail::WebSocketParameters const parameters{false, extension.has_value(), options.max_message};
    if (parameters.compresses) {
        made.headers.set("sec-websocket-extensions", *extension);
    }
    detail::attach_stream(made,
                          {.framing = [parameters](bool) { return websocket_framing(parameters); },
                           .settings = settings,
                           .accept = std::move(accept)});
    return made;
}

NetTask<NetSocket> http_connect(String url, NetAccept accept, HttpConnectOptions options)
{
    std::int64_t const idle_ms = options.idle.millis();
    detail::WebSocketCall call{url,
                               options.headers,
                               options.protocols,
                               options.tls,
                               {true, options.compress, options.max_message},
                               {options.slow, options.outbox, idle_ms, idle_ms / 2}};
    return detail::as_result(
        detail::dial_websocket(std::move(call), std::move(accept), options.timeout.millis()));
}

} // namespace janus
