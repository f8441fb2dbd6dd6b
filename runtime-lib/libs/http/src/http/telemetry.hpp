#pragma once
// The spans and metrics of HTTP requests.

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include <janus/encoding.hpp>
#include <janus/http.hpp>

#include "message/observation/request_trace.hpp"
#include "net/connection.hpp"
#include "net/network.hpp"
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

// RequestMetrics counts and times the requests of one HTTP connection. A request lasts from when it
// has been read completely until the head of its response is ready.
class RequestMetrics {
public:
    explicit RequestMetrics(Runtime& runtime) : runtime_(runtime) {}

    void on_request(std::string_view method)
    {
        if (is_enabled()) {
            request_ = Request{method_label(method), runtime_.elapsed_nanoseconds()};
            runtime_.get<NetMetrics>().http_in_flight.add(1);
        }
    }

    /// Must follow each `on_request`. It is also called for a request that could not be read.
    void on_response(std::int64_t status)
    {
        if (!is_enabled()) {
            return;
        }
        Series const& series = series_for(request_ ? request_->method : other_method, status);
        series.responses->add(1);
        if (request_) {
            runtime_.get<NetMetrics>().http_in_flight.add(-1);
            series.durations->observe(
                nanoseconds(runtime_.elapsed_nanoseconds() - request_->begun_ns));
            request_.reset();
        }
    }

private:
    struct Request {
        std::string_view method;
        std::int64_t begun_ns;
    };
    struct Series {
        std::string_view method;
        std::int64_t status = 0;
        MetricSeries* responses = nullptr;
        MetricSeries* durations = nullptr;
    };
    static constexpr std::string_view other_method = "other";

    // `Metrics::enable` turns the metrics on in the order of their declarations. `http_in_flight`
    // follows the other two that this class uses, so all three are enabled once it is.
    bool is_enabled() const noexcept
    {
        return runtime_.get<NetMetrics>().http_in_flight.is_enabled();
    }

    // Most responses on a connection have the same method and status as the previous one.
    Series const& series_for(std::string_view method, std::int64_t status)
    {
        if (method != latest_.method || status != latest_.status) {
            NetMetrics& metrics = runtime_.get<NetMetrics>();
            latest_ = {method, status,
                       &metrics.http_requests.series(method, std::to_string(status)),
                       &metrics.http_duration.series(method)};
        }
        return latest_;
    }

    // A client can invent methods, so only the standard ones get series of their own.
    static std::string_view method_label(std::string_view method)
    {
        static constexpr std::array<std::string_view, 7> known{"GET",  "POST",  "PUT",    "DELETE",
                                                               "HEAD", "PATCH", "OPTIONS"};
        auto const found = std::ranges::find(known, method);
        return found != known.end() ? *found : other_method;
    }

    Runtime& runtime_;
    std::optional<Request> request_;
    Series latest_;
};

} // namespace janus::detail
