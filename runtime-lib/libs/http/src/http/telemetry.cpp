// Fills the spans of HTTP requests, and passes the trace on in the headers of W3C Trace Context.
#include "http/telemetry.hpp"

#include <utility>

#include <fmt/format.h>

#include <janus/detail/scheduler/current.hpp>

#include "transport/tcp_net.hpp"

namespace janus::detail {

namespace {

// A client can invent any number of methods, so only these may appear in the name of a span.
bool is_standard_method(std::string_view method)
{
    constexpr std::array<std::string_view, 9> methods{
        "GET", "HEAD", "POST", "PUT", "DELETE", "CONNECT", "OPTIONS", "TRACE", "PATCH"};
    return std::ranges::find(methods, method) != methods.end();
}

// Returns null if the node exports no spans, because it then takes no part in a trace.
SpanRecorder* open_span_recorder()
{
    SpanRecorder* const spans = current().spans;
    return spans != nullptr && !spans->is_closed() ? spans : nullptr;
}

SpanContext context_of_request(SpanRecorder& spans, HashMap<String, String> const& headers)
{
    if (Option<String> const parent = headers.get("traceparent")) {
        String const state = headers.get("tracestate").unwrap_or(String());
        if (std::optional<SpanContext> remote = SpanContext::from_headers(*parent, state)) {
            return spans.accept(*std::move(remote));
        }
    }
    return spans.new_trace();
}

} // namespace

void HttpSpan::begin_serving(HttpRequest const& request)
{
    SpanRecorder* const spans = open_span_recorder();
    if (spans == nullptr) {
        return;
    }
    SpanContext context = context_of_request(*spans, request.headers);
    span_ = spans->begin(context, SpanKind::server);
    scope_.emplace(std::move(context));
    if (!span_) {
        return;
    }
    describe_request(request.method);
    span_.set("url.scheme", request.scheme.is_empty() ? "http" : request.scheme.view());
    span_.set("url.path", request.path);
    std::string const host = split_address(request.client.to_std()).first;
    span_.set("client.address", host.empty() ? request.client.to_std() : host);
    if (Option<String> const agent = request.headers.get("user-agent")) {
        span_.set("user_agent.original", *agent);
    }
}

// A proxy that copies its client's headers would otherwise leave its own spans out of the trace.
void HttpSpan::begin_sending(String const& method, Url const& url, HashMap<String, String>& headers)
{
    SpanRecorder* const spans = open_span_recorder();
    if (spans == nullptr) {
        return;
    }
    std::optional<SpanContext> context = current_span();
    if (!context) {
        context = context_of_request(*spans, headers);
    }
    span_ = spans->begin(*context, SpanKind::client);
    headers.set("traceparent", String(context->traceparent()));
    if (context->state.is_empty()) {
        headers.remove("tracestate");
    } else {
        headers.set("tracestate", context->state);
    }
    if (!span_) {
        return;
    }
    describe_request(method);
    span_.set("server.address", url.host);
    span_.set("server.port", url.port);
    span_.set("url.full", fmt::format("{}://{}{}", url.scheme.view(),
                                      joined_address(url.host.to_std(), std::to_string(url.port)),
                                      url.path.view()));
}

void HttpSpan::describe_request(String const& method)
{
    bool const is_standard = is_standard_method(method);
    span_.set_name(is_standard ? method.to_std() : "HTTP");
    span_.set("http.request.method", is_standard ? method.view() : "_OTHER");
    if (!is_standard) {
        span_.set("http.request.method_original", method);
    }
    span_.fail("NoResponse");
}

// A status from 400 to 499 is the client's error, and so it fails only the client's span.
void HttpSpan::set_status(std::int64_t status)
{
    if (!span_ || std::exchange(has_status_, true)) {
        return;
    }
    span_.set("http.response.status_code", status);
    if (status >= (scope_ ? 500 : 400)) {
        span_.fail(std::to_string(status));
    } else {
        span_.clear_failure();
    }
}

} // namespace janus::detail
