#pragma once
// Exports the spans of one node over OTLP/HTTP.

#include <janus/detail/node/run_on.hpp>

#include "admin/otlp/otlp_settings.hpp"
#include "node/node.hpp"
#include "observe/metrics.hpp"
#include <memory>

namespace janus::detail {

// The metrics of the export of spans. Any thread may use them.
struct ExportMetrics {
    explicit ExportMetrics(MetricFamily::Registry& registry);

    CounterMetric<0> spans_exported;
};

class OtlpExporter;

// SpanExport runs the exporter for the spans of one node. Like the admin port, the exporter has a
// private node with one worker, so that it shares no thread with the program.
class SpanExport {
public:
    /// Starts to export. `observed` must be tracing, and must outlive this object.
    SpanExport(Node& observed, OtlpSettings settings);
    /// Closes the recorder, and waits for at most two seconds until its spans have been exported.
    ~SpanExport();
    SpanExport(SpanExport const&) = delete;
    SpanExport& operator=(SpanExport const&) = delete;

private:
    Runtime& observed_;
    std::unique_ptr<OtlpExporter> const exporter_;
    std::shared_ptr<Outcome<void>> const outcome_ = std::make_shared<Outcome<void>>();
    Node node_; // last, so that its worker has stopped before the other members are destroyed
};

} // namespace janus::detail
