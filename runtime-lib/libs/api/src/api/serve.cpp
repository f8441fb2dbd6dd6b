// Responds to the HTTP requests of `http_api`.

#include <fmt/format.h>

#include <janus/spawn.hpp>

#include "api/front_end.hpp"
#include "api/refusal_log.hpp"
#include "api/socket_actor.hpp"
#include "http/origin.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

namespace {

// A migration costs a request little time, and a new host is noticed within half a second.
constexpr Duration min_request_backoff = milliseconds(10);
constexpr Duration max_request_backoff = milliseconds(500);

using HttpHeaders = HashMap<String, String>;

enum class OriginTrust : std::uint8_t { own, listed, any, refused };

OriginTrust trust_in_origin(HttpRequest const& request, List<String> const& origins)
{
    Option<String> const origin = request.headers.get("origin");
    if (!origin || is_same_origin(request, *origin)) {
        return OriginTrust::own;
    }
    if (std::ranges::any_of(origins,
                            [&](String const& one) { return parse_origin(one) == origin; })) {
        return OriginTrust::listed;
    }
    return origins.contains("*") ? OriginTrust::any : OriginTrust::refused;
}

bool is_repeatable(ApiCall& call, AskError const& error)
{
    call.is_repeated |= holds<AskError::NodeLost>(error);
    return (holds<AskError::Restarting>(error) && !error.maybe_executed()) ||
           (!call.key.is_empty() &&
            (holds<AskError::NodeLost>(error) || holds<AskError::StorageFailed>(error)));
}

// A read is not repeated after `NodeLost`, because it may have ended that node.
bool is_repeatable(ApiPoll const&, AskError const& error)
{
    return holds<AskError::Restarting>(error);
}

// Sets `maybe_executed` if any attempt that has failed may have run.
template <class Request, class Response = typename ReplyOf<Request>::value_type>
Task<Response> ask_with_retries(Address address, Request request, bool& maybe_executed)
{
    Runtime& runtime = current_runtime();
    Duration const deadline = front_end_time() + default_ask_timeout;
    Duration time_left = default_ask_timeout;
    for (RetryBackoff backoff(min_request_backoff, max_request_backoff);;) {
        auto asking = ActorRef<Request>(address).ask(request, time_left);
        Result<Response> reply = co_await asking;
        if (reply.is_ok()) {
            co_return *std::move(reply);
        }
        ApiFailure failure = ApiFailure::of_ask(reply.error());
        maybe_executed |= failure.maybe_executed;
        Duration const delay = backoff.next(runtime.random());
        time_left = deadline - front_end_time() - delay;
        if (!failure.is_transient() || !is_repeatable(request, reply.error()) ||
            time_left <= backoff.last()) {
            failure.maybe_executed = maybe_executed && std::is_same_v<Request, ApiCall>;
            throw failure;
        }
        auto pause = sleep(delay);
        co_await pause;
    }
}

Task<std::string> call_or_read(ApiTarget const& target, ApiCall call)
{
    auto checking = check_unknown_grain(target, call.caller);
    co_await checking;
    PollReply reply;
    bool maybe_executed = false;
    if (target.is_view()) {
        ApiPoll poll{.callers = {call.caller},
                     .message = target.message,
                     .is_local = true,
                     .arguments = target.arguments};
        auto reading = ask_with_retries(address_of_target(target), std::move(poll), maybe_executed);
        reply = co_await reading;
    } else {
        auto calling = ask_with_retries(address_of_target(target), call, maybe_executed);
        reply.result = co_await calling;
    }
    try {
        co_return json_of(value_in(reply, *target.api_case), *target.api_case);
    } catch (ApiFailure& failure) {
        failure.maybe_executed |= maybe_executed && !target.is_view();
        throw;
    }
}

HttpResponse preflight_for(HttpRequest const& request)
{
    HttpResponse response{204, {}, {}};
    response.headers.set("access-control-allow-methods", "GET, POST");
    response.headers.set("access-control-max-age", "600");
    if (Option<String> const names = request.header("access-control-request-headers")) {
        response.headers.set("access-control-allow-headers", *names);
    }
    return response;
}

// Adds to `headers` what belongs in the response even if the request fails.
Task<HttpResponse> respond_below_prefix(HttpRequest const& request, std::string_view path,
                                        ApiSettings const& settings, HttpHeaders& headers)
{
    if (request.method == "OPTIONS") {
        co_return preflight_for(request);
    }
    if (path == "socket") {
        co_return open_api_socket(request, settings);
    }
    std::optional<ApiRoute> route;
    if (path != "caller") {
        route = find_route(settings.types, path, request);
    }
    bool const allows_get = route && route->api_case->read != nullptr;
    if (request.method != "POST" && !(allows_get && request.method == "GET")) {
        headers.set("allow", allows_get ? "GET, POST" : "POST");
        throw ApiFailure{405, "MethodNotAllowed", allows_get ? "use GET or POST" : "use POST"};
    }
    auto identifying = identify_caller(settings.identify, request);
    Caller caller = co_await identifying;
    String const digest = digest_of(caller);
    if (request.headers.get("janus-caller").unwrap_or(digest) != digest) {
        throw ApiFailure::caller_changed();
    }
    headers.set("janus-caller", digest);
    std::size_t const bytes = request.body.view().size() + request.query.view().size();
    own_front_end().limits->admit_request(caller.id, bytes, settings.options, front_end_time());
    if (!route) {
        co_return http_response(200, json_stringify(digest), "application/json");
    }
    ApiTarget const target = decode_target(*route, request);
    ApiCall call{
        .caller = std::move(caller), .message = target.message, .arguments = target.arguments};
    if (!target.is_view()) {
        decode_call_headers(request, call);
    }
    auto running = call_or_read(target, std::move(call));
    std::string const body = co_await running;
    co_return http_response(200, body, "application/json");
}

ApiFailure origin_refused(HttpRequest const& request)
{
    constexpr std::size_t max_quoted_bytes = 200;
    auto const quoted = [](String const& text) { return text.view().substr(0, max_quoted_bytes); };
    String const origin = *request.header("origin");
    String const host = request.forwarded_host.is_empty() ? request.header("host").unwrap_or("")
                                                          : request.forwarded_host;
    return {403, "OriginRefused",
            fmt::format("a page of {} may not call {}; list its origin in `origins` of `http.api`. "
                        "If a proxy is in between, let it keep the header Host (in Vite, without "
                        "`changeOrigin`), or name it with --trusted-proxies",
                        quoted(origin), quoted(host))};
}

// Returns what follows the prefix and its slash, or nothing for a path outside the prefix.
std::optional<std::string_view> path_below(std::string_view path, std::string_view prefix)
{
    prefix.remove_prefix(prefix.starts_with('/') ? 1 : 0);
    prefix.remove_suffix(prefix.ends_with('/') ? 1 : 0);
    if (!path.starts_with('/') || !path.substr(1).starts_with(prefix)) {
        return std::nullopt;
    }
    path.remove_prefix(prefix.empty() ? 0 : 1 + prefix.size());
    return path.starts_with('/') ? std::optional(path.substr(1)) : std::nullopt;
}

} // namespace

Task<HttpResponse> serve_api(HttpRequest request, ApiTypes types, HttpIdentify identify,
                             HttpApiOptions options)
{
    ApiSettings const settings{types, std::move(identify), std::move(options)};
    auto const path = path_below(request.path.view(), settings.options.prefix.view());
    if (!path) {
        co_return ApiFailure::not_found().response();
    }
    OriginTrust const trust = trust_in_origin(request, settings.options.origins);
    // A browser adds these by itself, also for a page that the user has no reason to trust.
    if (trust == OriginTrust::any) {
        request.headers.remove("cookie");
        if (!request.bearer()) {
            request.headers.remove("authorization");
        }
    }
    HttpResponse response;
    HttpHeaders headers;
    try {
        if (trust == OriginTrust::refused) {
            throw origin_refused(request);
        }
        auto responding = respond_below_prefix(request, *path, settings, headers);
        response = co_await responding;
    } catch (ApiFailure const& failure) {
        current_runtime().get<RefusalLog>().report(failure, request.client);
        response = failure.response();
    }
    for (auto const& [name, value] : headers) {
        response.headers.set(name, value);
    }
    if (request.method != "POST") {
        response.headers.set("cache-control", "no-store");
    }
    // A refused page may read its refusal, if it sends a request that needs no preflight.
    if (trust != OriginTrust::own) {
        bool const is_listed = trust == OriginTrust::listed;
        response.headers.set("access-control-allow-origin",
                             is_listed ? *request.header("origin") : String("*"));
        response.headers.set("access-control-expose-headers", "janus-caller, retry-after");
        response.headers.set("vary", "origin");
        if (is_listed) {
            response.headers.set("access-control-allow-credentials", "true");
        }
    }
    co_return response;
}

} // namespace janus::detail
