// What the library adds around the program's HTTP handlers: the responses to their failures, and
// the wrappers `http_wrap` and `http_cors`.
#include "http/handlers.hpp"

#include <fmt/format.h>

#include <janus/http_handlers.hpp>

#include "actor/failure.hpp"
#include "http/header_values.hpp"
#include "http/message_writer.hpp"
#include "http/messages.hpp"
#include "net/network.hpp"

namespace janus::detail {

namespace {

// -- the failures of handlers

// The errors of other components are known only by name. Returns an empty string for an error of
// the program, whose name says nothing about the service.
std::string_view name_in_library(Error const& error)
{
    auto const* const ask_error = error.as<AskError>();
    bool const is_of_library = (ask_error != nullptr && !holds<AskError::Failed>(*ask_error)) ||
                               error.declared_value().is_of_library();
    return is_of_library ? error.name().view() : std::string_view();
}

// Returns whether the error means that a part of the service is away for the moment. An ask that
// is the first to meet an outage waits for its end, and so it fails with `Timeout`.
bool is_outage(Error const& error)
{
    auto const* const ask_error = error.as<AskError>();
    if (auto const* const storage =
            ask_error != nullptr ? get_if<AskError::StorageFailed>(&ask_error->value) : nullptr) {
        return !storage->is_permanent.value;
    }
    std::string_view const name = name_in_library(error);
    return name == "NodeLost" || name == "Restarting" || name == "Unavailable" ||
           name == "NotReady" || (ask_error != nullptr && name == "Timeout");
}

// The error describes only the handler's last call, and nothing records what it has done before.
HttpResponse service_unavailable(std::string_view cause)
{
    return error_response(503, fmt::format("{}; the request may have had an effect", cause));
}

// Returns the response for an ask with a key that was refused because of what the client has sent.
// These errors have a name but no declaration; see `ask_with_key`.
Option<HttpResponse> response_to_refused_key(Error const& error)
{
    if (error.as<AskError>() == nullptr || !error.declared_value().is_empty()) {
        return none;
    }
    if (error.name() == "KeyReused") {
        return error_response(422, "the idempotency key was used for another request");
    }
    if (error.name() == "KeyTooLong") {
        return error_response(400, "the idempotency key is too long");
    }
    return none;
}

} // namespace

HttpResponse respond_to_error(String const& method, String const& path, EscapedError const& failure)
{
    std::string_view const name = name_in_library(failure.error());
    auto const* const ask_error = failure.error().as<AskError>();
    bool const is_refusal = ask_error == nullptr || !ask_error->maybe_executed();
    // Under overload every request can fail in the same way, so these log lines are rate-limited.
    if (name != "Overloaded" || !is_refusal) { // Admission control logs its own refusals.
        current_cell().runtime->warn(
            fmt::format("http: the handler of {} {} failed: {}", method.view(), path.view(),
                        describe_failure(std::make_exception_ptr(failure)).text));
    }
    if (is_refusal && (name == "Overloaded" || name == "MailboxFull")) {
        // Admission forgets a refusal after one second.
        return service_unavailable("the server is overloaded").with_header("retry-after", "1");
    }
    if (Option<HttpResponse> const refusal = response_to_refused_key(failure.error())) {
        return *refusal;
    }
    return is_outage(failure.error()) ? service_unavailable("a part of the service is unavailable")
                                      : http_response(500);
}

void report_handler_exception(String const& method, String const& path)
{
    if (must_cancel(current_cell())) {
        throw Cancelled();
    }
    report_failure(fmt::format("http: the handler of {} {}", method.view(), path.view()),
                   std::current_exception());
}

HttpResponse respond_to_exception(String const& method, String const& path)
{
    try {
        throw;
    } catch (TooManyFormFields const& refusal) {
        return error_response(413, refusal.text());
    } catch (...) {
        report_handler_exception(method, path);
        return http_response(500);
    }
}

// -- handlers that wrap other handlers. CORS follows the Fetch standard.

namespace {

using Handled = Result<HttpResponse, Error>;

struct CorsPolicy {
    bool allows(String const& origin) const
    {
        return origins.contains("*") || origins.contains(origin);
    }

    HttpHandler handler;
    List<String> origins;
    HttpCorsOptions options;
};

void add_vary(HttpResponse& response, char const* name)
{
    Option<String> const before = response.header("vary");
    if (!has_token(before, name) && !has_token(before, "*")) {
        response.headers.set("vary", before ? *before + ", " + name : String(name));
    }
}

bool cors_list_allows(List<String> const& allowed, String const& name)
{
    return allowed.is_empty() || std::ranges::any_of(allowed, [&](String const& one) {
               return one == "*" || one.eq_ignore_ascii_case(name);
           });
}

HttpResponse preflight_response(CorsPolicy const& policy, HttpRequest const& request)
{
    String const method = *request.header("access-control-request-method");
    String const headers = request.header("access-control-request-headers").unwrap_or("");
    if (!policy.allows(*request.header("origin"))) {
        return error_response(403, "CORS: the origin is not allowed");
    }
    if (!cors_list_allows(policy.options.methods, method)) {
        return error_response(403, "CORS: the method is not allowed");
    }
    for (String const& name : headers.replace(",", " ").words()) {
        if (!cors_list_allows(policy.options.headers, name)) {
            return error_response(403,
                                  fmt::format("CORS: the header '{}' is not allowed", name.view()));
        }
    }
    HttpResponse const response{
        204,
        {{"access-control-allow-methods", method},
         {"access-control-max-age", String(std::to_string(policy.options.max_age.seconds()))},
         {"vary", "access-control-request-method, access-control-request-headers"}},
        {}};
    return headers.is_empty() ? response
                              : response.with_header("access-control-allow-headers", headers);
}

void add_cors_headers(HttpResponse& response, CorsPolicy const& policy,
                      Option<String> const& origin)
{
    // A response that was forwarded from another server must not widen the policy.
    response.headers.remove("access-control-allow-origin");
    response.headers.remove("access-control-allow-credentials");
    bool const is_public = policy.origins.contains("*");
    if (!is_public) {
        add_vary(response,
                 "origin"); // also without an origin, because a cache may reuse the response
        if (!origin || !policy.allows(*origin)) {
            return;
        }
    }
    response.headers.set("access-control-allow-origin", is_public ? String("*") : *origin);
    if (policy.options.credentials) {
        response.headers.set("access-control-allow-credentials", "true");
    }
    if (!policy.options.expose.is_empty()) {
        // The clients of `http.api` need the headers that it has exposed itself.
        Option<String> const own = response.header("access-control-expose-headers");
        String const added = policy.options.expose.join(", ");
        response.headers.set("access-control-expose-headers", own ? *own + ", " + added : added);
    }
}

Task<Handled> handle_with_cors(std::shared_ptr<CorsPolicy const> policy, HttpRequest request)
{
    Option<String> const origin = request.header("origin");
    HttpResponse response;
    if (origin && request.method == "OPTIONS" && request.header("access-control-request-method")) {
        response = preflight_response(*policy, request);
    } else {
        // A failure becomes a response here, because a page cannot see its status without the
        // headers.
        try {
            auto handling = policy->handler(request);
            Handled result = co_await handling;
            response = result.is_ok()
                           ? *std::move(result)
                           : respond_to_error(request.method, request.path,
                                              EscapedError(result.error(), result.where()));
        } catch (...) {
            response = respond_to_exception(request.method, request.path);
        }
    }
    add_cors_headers(response, *policy, origin);
    co_return response;
}

} // namespace

} // namespace janus::detail

namespace janus {

// -- the public functions

HttpHandler http_wrap(HttpHandler handler, HttpWrapper wrapper)
{
    return [handler, wrapper](HttpRequest request) { return wrapper(std::move(request), handler); };
}

HttpHandler http_cors(HttpHandler handler, List<String> const& origins, HttpCorsOptions options,
                      std::source_location where)
{
    auto const policy =
        std::make_shared<detail::CorsPolicy>(detail::CorsPolicy{handler, {}, options});
    for (String const& origin : origins) {
        Option<String> const parsed = origin == "*" ? origin : detail::parse_origin(origin);
        if (!parsed) {
            panic("",
                  fmt::format("http.cors: origins[{}] is not an origin; write a scheme and a whole "
                              "host without a path, such as https://app.example.com",
                              policy->origins.len()),
                  where);
        }
        policy->origins.push(*parsed);
    }
    if (options.credentials && origins.contains("*")) {
        panic("",
              "http.cors: with `credentials`, the origin * would let every site act as your "
              "users; list the origins instead",
              where);
    }
    return [policy](HttpRequest request) {
        return detail::handle_with_cors(policy, std::move(request));
    };
}

} // namespace janus
