#pragma once
// HttpSpan traces the requests that the HTTP server receives and that the HTTP client sends.

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include <janus/encoding.hpp>
#include <janus/http.hpp>
#include <janus/net.hpp>
#include <janus/url.hpp>

#include "message/observation/request_trace.hpp"
#include "spans/span.hpp"

namespace janus::detail {

/// The span of one request on either side, with the attributes of OpenTelemetry's semantic
/// conventions. It leaves out the query, because that often holds credentials. It ends when it is
/// destroyed. Use it in an actor or a task.
class HttpSpan {
public:
    HttpSpan() = default;
    HttpSpan(HttpSpan const&) = delete;
    HttpSpan& operator=(HttpSpan const&) = delete;

    /// Begins the span of a request that a server has received, and makes it the task's current
    /// span. The span continues the trace that the headers name. Does nothing if tracing is off.
    void begin_serving(HttpRequest const& request);
    /// Begins the span of a request that is about to be sent, and names the span in `headers`,
    /// whose names are in lower case. Does nothing if tracing is off.
    void begin_sending(String const& method, Url const& url, HashMap<String, String>& headers);
    /// Records the status of the response. Until the first call, the span counts as failed.
    void set_status(std::int64_t status);
    /// Records why the request has failed.
    void fail(NetError const& error) { span_.fail(case_name(error)); }

private:
    void describe_request(String const& method);

    Span span_;
    std::optional<TraceScope> scope_; // only on a server
    bool has_status_ = false;
};

} // namespace janus::detail
