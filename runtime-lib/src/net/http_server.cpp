#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/nursery.hpp>
#include <janus/spawn.hpp>

#include "actor/describe_turn.hpp"
#include "actor/failure.hpp"
#include "actor/pledge.hpp"
#include "message/runtime.hpp"
#include "net/http_connection.hpp"

namespace janus {

// The state that all handles of a server share. The last one ends it.
struct HttpServer::State {
    std::shared_ptr<detail::HttpListener> const listener;

    explicit State(std::shared_ptr<detail::HttpListener> made) : listener(std::move(made)) {}
    State(State const&) = delete;
    State& operator=(State const&) = delete;
    ~State()
    {
        listener->thread->post([ended = listener] { ended->abandon(); });
    }
};

namespace {

using Exchange = std::shared_ptr<detail::HttpExchange>;

std::string own_name()
{
    std::array<char, 200> name{};
    return std::string(name.data(), detail::describe_actor(name.data(), name.size()));
}

void report_failed_handler(std::exception_ptr const& failure, std::string const& request,
                           std::string const& server)
{
    detail::current_runtime().log().write(
        LogLevel::error, "crash: " + server + ": " + detail::describe_failure(failure).text +
                             ", answering " + request);
}

// A handler that fails has failed one request.
Task<> answer_one(HttpHandler handler, Exchange exchange, std::string server)
{
    HttpRequest const request = exchange->begin();
    std::exception_ptr failure;
    try {
        auto handling = handler(request);
        Result<HttpResponse, Error> response = co_await handling;
        if (response.is_ok()) {
            exchange->answer(*std::move(response));
            co_return;
        }
        failure = std::make_exception_ptr(EscapedError(response.error(), response.where()));
    } catch (Cancelled const&) {
        if (detail::must_cancel(detail::current_cell())) {
            exchange->refuse();
            throw;
        }
        failure = std::current_exception();
    } catch (...) {
        failure = std::current_exception();
    }
    report_failed_handler(failure, request.method.to_std() + ' ' + request.path.to_std(), server);
    exchange->answer(http_response(500, "", "text/plain; charset=utf-8"));
}

using Listener = std::shared_ptr<detail::HttpListener>;

// Until every request is handled and, if the program may end then, until every answer is sent.
Task<> finish(Nursery answering, Listener ending)
{
    BlockExit exit;
    auto closing = answering.close(exit);
    co_await closing;
    if (ending) {
        auto sending = detail::await_network<bool>(
            [ending](detail::AnswersSentCall const& call) { ending->tell_when_sent(call); });
        Result<bool, HttpError> const sent = co_await sending;
        static_cast<void>(sent);
    }
}

// The same for who was told to give up: it has as long as an actor that is to stop.
Task<> finish_soon(Nursery answering, Listener ending)
{
    Shield const shield;
    auto const limit = milliseconds(detail::current_runtime().shutdown_milliseconds());
    SpawnedTask<> const alarm = spawn_task([answering, ending, limit]() -> Task<> {
        auto sleeping = sleep(limit);
        co_await sleeping;
        answering.cancel();
        if (ending) {
            ending->thread->post([ending] { ending->close_connections(); });
        }
    });
    auto finishing = finish(answering, ending);
    co_await finishing;
    alarm.cancel();
}

} // namespace

std::int64_t HttpServer::port() const
{
    return state_ ? state_->listener->port : 0;
}

void HttpServer::stop() const
{
    if (state_) {
        state_->listener->thread->post([listener = state_->listener] { listener->stop(); });
    }
}

String HttpServer::to_text() const
{
    return "HttpServer(" + std::to_string(port()) + ")";
}

// Each request has a task of its own, which takes turns with its actor: they may use its state.
HttpTask<> HttpServer::serve(HttpHandler handler) const
{
    std::shared_ptr<State> const state = state_;
    if (!state) {
        co_return ok;
    }
    Listener const listener = state->listener;
    std::string const name = own_name();
    Nursery const answering = open_nursery();
    std::exception_ptr interrupted;
    Result<detail::NextRequest, HttpError> next = detail::NextRequest();
    try {
        do {
            auto waiting = detail::await_network<detail::NextRequest>(
                [listener](detail::NextRequestCall const& call) { listener->give_next(call); });
            next = co_await waiting;
            if (next.is_ok() && next->is_some()) {
                answering.spawn_sharing([handler, exchange = **next, name] {
                    return answer_one(handler, exchange, name);
                });
            }
        } while (next.is_ok() && std::exchange(*next, none).is_some());
    } catch (...) {
        interrupted = std::current_exception();
    }
    if (interrupted) {
        // Somebody else may serve next, unless the program ends.
        bool const ends = detail::current_runtime().is_ending();
        if (ends) {
            stop();
        }
        auto finishing = finish_soon(answering, ends ? listener : nullptr);
        co_await finishing;
        std::rethrow_exception(interrupted);
    }
    auto finishing = finish(answering, listener);
    co_await finishing;
    if (next.is_error()) {
        co_return std::move(next).failure();
    }
    co_return ok;
}

HttpTask<HttpServer> http_listen(std::int64_t port, String address, std::int64_t max_head,
                                 std::int64_t max_body, std::int64_t timeout)
{
    detail::require(Pledge::net_listen);
    if (port < 0 || port > 65'535) {
        co_return HttpError{HttpError::BadUrl{}};
    }
    constexpr std::int64_t head_most = 1 << 30;
    constexpr std::int64_t body_most = std::int64_t{1} << 50;
    detail::HttpLimits const limits{
        static_cast<std::uint32_t>(std::clamp<std::int64_t>(max_head, 0, head_most)),
        static_cast<std::uint64_t>(std::clamp<std::int64_t>(max_body, 0, body_most)),
        detail::HttpListener::ticks_of(std::max<std::int64_t>(timeout, 0))};
    auto work = detail::await_network<HttpServer>(
        [port, limits,
         address = address.to_std()](std::shared_ptr<detail::NetCall<HttpServer>> const& call) {
            auto const listener = std::make_shared<detail::HttpListener>(call->thread(), limits);
            auto const opened = listener->open(static_cast<std::uint16_t>(port), address);
            if (opened.is_error()) {
                call->complete(opened.error());
            } else {
                call->complete(HttpServer(std::make_shared<HttpServer::State>(listener)));
            }
        });
    Result<HttpServer, HttpError> server = co_await work;
    co_return server;
}

HttpTask<> http_serve(std::int64_t port, HttpHandler handler, std::int64_t max_head,
                      std::int64_t max_body, std::int64_t timeout)
{
    auto listening = http_listen(port, "0.0.0.0", max_head, max_body, timeout);
    Result<HttpServer, HttpError> server = co_await listening;
    if (server.is_error()) {
        co_return std::move(server).failure();
    }
    auto serving = server->serve(handler);
    Result<void, HttpError> done = co_await serving;
    co_return done;
}

} // namespace janus
