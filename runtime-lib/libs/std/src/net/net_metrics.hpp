#pragma once
// The metrics of HTTP and sockets. Any thread may use them.

#include "observe/metrics.hpp"

namespace janus::detail {

struct NetMetrics {
    explicit NetMetrics(MetricFamily::Registry& registry);

    CounterMetric<2> http_requests;           ///< by method and status
    LabelledHistogramMetric<1> http_duration; ///< by method
    GaugeMetric<0> http_in_flight;
    GaugeMetric<1> connections;           ///< by side
    CounterMetric<1> connections_opened;  ///< by side
    CounterMetric<1> connections_evicted; ///< by reason
    CounterMetric<1> connection_bytes;    ///< by direction
    GaugeMetric<0> sockets;
    CounterMetric<1> socket_messages; ///< by event
};

} // namespace janus::detail
