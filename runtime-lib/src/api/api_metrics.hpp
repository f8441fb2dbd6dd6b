#pragma once
// The metrics of live views. Any thread may use them.

#include "observe/metrics.hpp"

namespace janus::detail {

struct ApiMetrics {
    explicit ApiMetrics(MetricFamily::Registry& registry)
        : viewers(registry, "janus_api_subscriptions", "Live views that clients follow here."),
          view_bytes(registry, "janus_api_view_bytes",
                     "Estimated size of the values that are kept for those clients.")
    {}

    GaugeMetric<0> viewers;
    GaugeMetric<0> view_bytes;
};

} // namespace janus::detail
