#pragma once
// The task that serves one connection. It repeatedly reads a request, calls the handler and writes
// the response.

#include <janus/http.hpp>

#include "http/trusted_proxies.hpp"
#include "net/network.hpp"

struct janus::HttpServer::State {
    std::shared_ptr<detail::Acceptor> const acceptor;
    HttpLimits const limits;
    detail::TrustedProxies const proxies;
    // The memory of the large request bodies.
    std::shared_ptr<detail::SharedBudget> const bodies = std::make_shared<detail::SharedBudget>();
    std::atomic<int> servings{0}; // number of running calls of `serve`
};

namespace janus::detail {

// The state of one call of `serve`.
struct Serving {
    std::shared_ptr<HttpServer::State> const server;
    HttpHandler const handler;
    std::atomic<bool> is_over{false};
};

// If the task ends between two requests, or is destroyed before it starts, the connection returns
// to the acceptor's queue.
Task<> serve_connection(std::shared_ptr<Serving> serving, std::shared_ptr<Connection> connection);

} // namespace janus::detail
