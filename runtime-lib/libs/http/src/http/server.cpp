// HttpServer: listening, starting a task for each connection, and shutting down.

#include <fmt/format.h>

#include <janus/nursery.hpp>
#include <janus/spawn.hpp>

#include "actor/cold_state.hpp"
#include "http/server_connection.hpp"
#include "net/network.hpp"
#include "node/node.hpp"

namespace janus {

namespace {

Task<> finish(Nursery connection_tasks)
{
    BlockExit exit;
    auto closing = connection_tasks.close(exit);
    co_await closing;
}

Task<> cancel_later(Nursery connection_tasks)
{
    auto sleeping = sleep(milliseconds(detail::current_runtime().shutdown_milliseconds()));
    co_await sleeping;
    connection_tasks.cancel();
}

// After a cancellation, gives the requests in progress the shutdown timeout of an actor to finish.
Task<> finish_soon(Nursery connection_tasks)
{
    Shield const shield;
    SpawnedTask<> const alarm =
        spawn_task([connection_tasks] { return cancel_later(connection_tasks); });
    auto finishing = finish(connection_tasks);
    co_await finishing;
    alarm.cancel();
}

Task<> serve_all(std::shared_ptr<HttpServer::State> server, HttpHandler handler, Handling handling)
{
    if (server == nullptr) {
        co_return;
    }
    auto& node = detail::current_runtime().get<detail::Node>();
    Readiness const readiness = node.options().readiness;
    bool const is_main = detail::cold_state_of(detail::current_cell()).ends_with_program;
    if (readiness == Readiness::at_first_server ||
        (readiness == Readiness::when_main_waits && is_main)) {
        node.begin_serving();
    }
    std::shared_ptr<detail::Serving> const serving(new detail::Serving{server, handler});
    Nursery const connection_tasks = open_nursery();
    auto& network = node.runtime().get<detail::NodeNetwork>();
    network.add_server(*server->acceptor);
    detail::AtExit listing(nullptr, [&](void*) { network.remove_server(*server->acceptor); });
    std::exception_ptr interrupted;
    try {
        ++server->servings;
        detail::AtExit const counted(nullptr, [&](void*) { --server->servings; });
        for (;;) {
            auto waiting = server->acceptor->next();
            std::shared_ptr<detail::Connection> connection = co_await waiting;
            if (connection == nullptr) {
                break;
            }
            auto work = [task = detail::serve_connection(
                             serving, std::move(connection))]() mutable { return std::move(task); };
            handling == Handling::in_parallel ? connection_tasks.spawn(std::move(work))
                                              : connection_tasks.spawn_sharing(std::move(work));
        }
    } catch (...) {
        interrupted = std::current_exception();
        serving->is_over = true;
        // Keep the port open for the next call of `serve`, unless the program is ending.
        detail::current_runtime().is_ending() ? server->acceptor->stop()
                                              : server->acceptor->wake_all();
    }
    auto finishing = interrupted ? finish_soon(connection_tasks) : finish(connection_tasks);
    co_await finishing;
    listing.reset(); // the drain waits for the listed servers
    if (interrupted) {
        Task<> draining = node.drain_if_ending();
        co_await draining;
        std::rethrow_exception(interrupted);
    }
}

Task<HttpServer> open_server(std::int64_t port, String address, String tls,
                             std::int64_t max_connections, HttpLimits limits)
{
    using Headers = detail::TrustedProxies::Headers;
    auto const& network = detail::current_runtime().get<detail::NodeNetwork>();
    detail::TrustedProxies const proxies(network.trusted_proxies, network.uses_forwarded_header
                                                                      ? Headers::forwarded
                                                                      : Headers::x_forwarded);
    std::shared_ptr<HttpServer::State> const state(new HttpServer::State{
        detail::Acceptor::open(port, address, tls, max_connections), limits, proxies});
    co_return HttpServer(state);
}

} // namespace

std::int64_t HttpServer::port() const
{
    return state_ ? state_->acceptor->port() : 0;
}

void HttpServer::stop() const
{
    if (state_) {
        state_->acceptor->stop();
    }
}

String HttpServer::to_text() const
{
    return fmt::format("HttpServer({})", port());
}

NetTask<> HttpServer::serve(HttpHandler handler, Handling handling) const
{
    return detail::as_result(serve_all(state_, std::move(handler), handling));
}

NetTask<HttpServer> http_listen(std::int64_t port, String address, HttpServerOptions options)
{
    return detail::as_result(
        open_server(port, address, options.tls, options.max_connections, options.limits));
}

NetTask<> http_serve(std::int64_t port, HttpHandler handler, HttpServerOptions options,
                     Handling handling)
{
    auto listening = http_listen(port, "::", options);
    Result<HttpServer, NetError> server = co_await listening;
    if (server.is_error()) {
        co_return std::move(server).failure();
    }
    auto serving = server->serve(handler, handling);
    Result<void, NetError> done = co_await serving;
    co_return done;
}

} // namespace janus
