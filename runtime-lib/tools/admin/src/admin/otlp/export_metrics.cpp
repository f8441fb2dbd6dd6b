#include "otlp/export_metrics.hpp"

namespace janus::detail {

ExportMetrics::ExportMetrics(MetricFamily::Registry& registry)
    : spans_exported(registry, "janus_spans_exported_total",
                     "Spans that the receiver of traces has accepted.")
{}

} // namespace janus::detail
