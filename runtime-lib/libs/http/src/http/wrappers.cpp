// Handlers that wrap other handlers. CORS follows the Fetch standard.

#include <fmt/format.h>

#include <janus/http_handlers.hpp>

#include "http/handler_failure.hpp"
#include "http/message_writer.hpp"
#include "http/origin.hpp"

namespace janus {

namespace detail {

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

} // namespace detail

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
