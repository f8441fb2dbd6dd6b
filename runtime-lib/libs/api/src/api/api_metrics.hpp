#pragma once
// The metrics of `http_api`. Any thread may use them.

#include "observe/metrics.hpp"

namespace janus::detail {

struct ApiMetrics {
    explicit ApiMetrics(MetricFamily::Registry& registry)
        : viewers(registry, "janus_api_subscriptions", "Live views that clients follow here."),
          view_bytes(registry, "janus_api_view_bytes",
                     "Estimated size of the values that are kept for those clients."),
          refusals(registry, "janus_api_refusals_total",
                   "Calls, reads, subscriptions and connections of clients that were refused or "
                   "have failed.",
                   {MetricLabel{"error",
                                {"BadRequest", "Forbidden", "Internal", "TooManyRequests",
                                 "Unauthenticated", "Unavailable"}}})
    {}

    GaugeMetric<0> viewers;
    GaugeMetric<0> view_bytes;
    CounterMetric<1> refusals; ///< by error
};

} // namespace janus::detail
