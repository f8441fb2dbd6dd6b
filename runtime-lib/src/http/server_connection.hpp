#pragma once
// The task of one connection to a server: it reads a request, calls the handler, writes the answer,
// and again.

#include <janus/http.hpp>

#include "http/trusted_proxies.hpp"
#include "net/acceptor.hpp"

struct janus::HttpServer::State {
    std::shared_ptr<detail::Acceptor> const acceptor;
    HttpLimits const limits;
    detail::TrustedProxies const proxies;
    std::atomic<std::int64_t> bodies{0}; // bytes of all that are held
    std::atomic<int> servings{0};
};

namespace janus::detail {

// One call of `serve`.
struct Serving {
    std::shared_ptr<HttpServer::State> const server;
    HttpHandler const handler;
    std::atomic<bool> is_over{false};
};

// If it ends between two requests, even before it has begun, the connection goes back to the port.
Task<> serve_connection(std::shared_ptr<Serving> serving, std::shared_ptr<Connection> connection);

} // namespace janus::detail
