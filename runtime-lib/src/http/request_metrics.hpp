#pragma once
// RequestMetrics counts and times the requests of one HTTP connection. A request lasts from when it
// has been read completely until the head of its response is ready.

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include "net/waiting.hpp"

namespace janus::detail {

class RequestMetrics {
public:
    explicit RequestMetrics(Runtime& runtime) : runtime_(runtime) {}

    void on_request(std::string_view method)
    {
        if (runtime_.metrics.http_requests.is_enabled()) {
            request_ = Request{method_label(method), runtime_.elapsed_nanoseconds()};
            runtime_.metrics.http_in_flight.add(1);
        }
    }

    /// Must follow each `on_request`. It is also called for a request that could not be read.
    void on_response(std::int64_t status)
    {
        Metrics& metrics = runtime_.metrics;
        if (!metrics.http_requests.is_enabled()) {
            return;
        }
        metrics.http_requests.increment(request_ ? request_->method : other_method,
                                        std::to_string(status));
        if (request_) {
            metrics.http_in_flight.add(-1);
            metrics.http_duration.observe(
                nanoseconds(runtime_.elapsed_nanoseconds() - request_->begun_ns), request_->method);
            request_.reset();
        }
    }

private:
    struct Request {
        std::string_view method;
        std::int64_t begun_ns;
    };
    static constexpr std::string_view other_method = "other";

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
};

} // namespace janus::detail
