#pragma once
// Exports the spans of one node over OTLP/HTTP.

#include <atomic>

#include <janus/detail/node/run_on.hpp>
#include <janus/http.hpp>

#include "node/node.hpp"
#include "observe/metrics.hpp"
#include "otlp/otlp_settings.hpp"

namespace janus::detail {

// The metrics of the export of spans. Any thread may use them.

struct ExportMetrics {
    explicit ExportMetrics(MetricFamily::Registry& registry);

    CounterMetric<0> spans_exported;
};

// OtlpExporter sends the spans of a recorder to a receiver, one batch at a time, over OTLP/HTTP.
// It must run on another node than the recorder's, so that it delays no turn and is not traced.
class OtlpExporter {
public:
    /// The references must outlive the exporter.
    OtlpExporter(OtlpSettings settings, SpanRecorder& recorder, Metrics& metrics,
                 ExportMetrics& export_metrics, Log& log);

    /// Exports batches until the recorder is closed and empty.
    Task<> run();
    /// Returns the number of spans that are queued or being sent. Any thread may call it.
    std::size_t pending() const { return recorder_.queued() + in_flight_.load(); }

private:
    using Attempt = Result<HttpResponse, NetError>;

    String encode_batch(std::vector<SpanData> const& batch) const;
    Task<Attempt> send_with_retries(String body);
    void account_for(Attempt const& attempt, std::int64_t span_count);
    void report_loss(std::string_view reason, std::int64_t span_count, std::string_view cause);

    OtlpSettings settings_;
    SpanRecorder& recorder_;
    Metrics& metrics_;
    ExportMetrics& export_metrics_;
    Log& log_;
    std::string shown_url_; // without the credentials and the query
    std::atomic<std::size_t> in_flight_{0};
    std::optional<Duration> warned_at_; // on the clock of the exporter's node
};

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
    OtlpExporter exporter_;
    std::shared_ptr<Outcome<void>> const outcome_ = std::make_shared<Outcome<void>>();
    Node node_; // last, so that its worker has stopped before the other members are destroyed
};

} // namespace janus::detail
