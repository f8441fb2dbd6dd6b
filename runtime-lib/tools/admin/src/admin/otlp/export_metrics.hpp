#pragma once
// The metrics of the export of spans. Any thread may use them.

#include "observe/metrics.hpp"

namespace janus::detail {

struct ExportMetrics {
    explicit ExportMetrics(MetricFamily::Registry& registry);

    CounterMetric<0> spans_exported;
};

} // namespace janus::detail
