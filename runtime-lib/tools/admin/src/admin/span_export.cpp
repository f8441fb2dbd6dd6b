// Sends batches of spans to an OTLP receiver, repeats a batch after a transient failure, and
// reports the spans that are lost.
#include "admin/span_export.hpp"

#include <algorithm>
#include <atomic>
#include <utility>

#include <fmt/format.h>
#include <zlib.h>

#include <janus/http.hpp>
#include <janus/url.hpp>
#include <janus/version.hpp>

#include "admin/otlp/otlp_encoding.hpp"
#include "message/runtime.hpp"
#include "net/connection.hpp"
#include "node/node.hpp"
#include "roles/cluster_member.hpp"
#include "seams/backoff.hpp"
#include "transport/tcp_net.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

// The queue fills up during a pause, so even the longest pause is short.
constexpr Duration min_export_backoff = milliseconds(250);
constexpr Duration max_export_backoff = seconds(5);
// One wrong `Retry-After` must not end the export for good.
constexpr std::int64_t max_requested_pause_seconds = 300;
constexpr Duration export_warning_interval = minutes(1);
constexpr std::size_t max_quoted_response_bytes = 200;

Duration exporter_time()
{
    return milliseconds(current_cell().runtime->elapsed_milliseconds());
}

std::string gzipped(std::string plain)
{
    constexpr int gzip_window_bits = 15 + 16; // adding 16 selects the gzip format
    constexpr int default_memory_level = 8;
    z_stream stream{};
    if (deflateInit2(&stream, Z_BEST_SPEED, Z_DEFLATED, gzip_window_bits, default_memory_level,
                     Z_DEFAULT_STRATEGY) != Z_OK) {
        throw std::bad_alloc();
    }
    std::string packed(deflateBound(&stream, plain.size()), '\0');
    stream.next_in = reinterpret_cast<Bytef*>(plain.data());
    stream.avail_in = static_cast<uInt>(plain.size());
    stream.next_out = reinterpret_cast<Bytef*>(packed.data());
    stream.avail_out = static_cast<uInt>(packed.size());
    deflate(&stream, Z_FINISH);
    packed.resize(stream.total_out);
    deflateEnd(&stream);
    return packed;
}

// OTLP names the statuses after which a request may be repeated. 500 is not among them.
bool is_transient(Result<HttpResponse, NetError> const& attempt)
{
    return attempt.is_error() || attempt->status == 429 ||
           (attempt->status >= 502 && attempt->status <= 504);
}

// Returns the pause that the receiver asks for in `Retry-After`, or zero. A date is ignored.
Duration requested_pause(Result<HttpResponse, NetError> const& attempt)
{
    if (attempt.is_error() || !is_transient(attempt)) {
        return {};
    }
    std::int64_t const count =
        attempt->header("retry-after").unwrap_or(String()).parse_int().unwrap_or(0);
    return seconds(std::clamp<std::int64_t>(count, 0, max_requested_pause_seconds));
}

std::string quoted_response(std::string_view text)
{
    return json_quoted(text.substr(0, max_quoted_response_bytes));
}

std::string describe_refusal(HttpResponse const& response)
{
    std::string_view const hint =
        response.status == 401 || response.status == 403 ? "check OTEL_EXPORTER_OTLP_HEADERS"
        : response.status == 415                         ? "check OTEL_EXPORTER_OTLP_PROTOCOL"
        : response.status < 400 || response.status == 404 || response.status == 405
            ? "check the URL, whose path is usually /v1/traces without a final slash"
            : "see the receiver's log";
    return fmt::format("status {} {}; {}", response.status, quoted_response(response.body), hint);
}

// This suffices for a distant receiver, and still fits into the grace period of Kubernetes, which
// is 5 s longer than the default of --drain.
constexpr Duration max_span_flush_time = seconds(2);

// The attributes from the environment take precedence. Each node needs an instance id of its own,
// because receivers tell the sources of spans apart by it.
OtlpSettings with_resource_of(Node& node, OtlpSettings settings)
{
    Runtime& runtime = node.runtime();
    ClusterMember* const member = runtime.find<ClusterMember>();
    settings.resource.insert({{"service.name", as_utf8(node.options().program)},
                              {"service.instance.id",
                               member != nullptr ? as_utf8(member->name())
                                                 : fmt::format("{:016x}", runtime.random().next())},
                              {"telemetry.sdk.name", "janus"},
                              {"telemetry.sdk.language", "cpp"},
                              {"telemetry.sdk.version", version}});
    if (member != nullptr) {
        settings.resource.emplace("janus.cluster", as_utf8(node.options().cluster.name));
    }
    return settings;
}

} // namespace

// OtlpExporter sends the spans of a recorder to a receiver, one batch at a time, over OTLP/HTTP.
// It must run on another node than the recorder's, so that it delays no turn and is not traced.
class OtlpExporter {
public:
    /// The references must outlive the exporter. It sends no charset in the content type, and no
    /// content encoding `identity`, because receivers refuse both.
    OtlpExporter(OtlpSettings settings, SpanRecorder& recorder, Metrics& metrics,
                 ExportMetrics& export_metrics, Log& log)
        : settings_(std::move(settings)), recorder_(recorder), metrics_(metrics),
          export_metrics_(export_metrics), log_(log)
    {
        bool const is_json = settings_.encoding == OtlpEncoding::json;
        settings_.headers.set("content-type",
                              is_json ? "application/json" : "application/x-protobuf");
        if (settings_.compresses) {
            settings_.headers.set("content-encoding", "gzip");
        }
        Url const url = url_parse(settings_.url).unwrap_or(Url());
        shown_url_ = fmt::format("{}://{}{}", url.scheme.view(),
                                 joined_address(url.host.to_std(), std::to_string(url.port)),
                                 url.path.view());
    }

    /// Exports batches until the recorder is closed and empty.
    Task<> run()
    {
        recorder_.set_listener([&cell = current_cell()] { wake(cell); });
        while (!recorder_.is_closed() || recorder_.queued() != 0) {
            auto filling =
                until([this] { return recorder_.has_full_batch() || recorder_.is_closed(); },
                      deadline_in(settings_.batch_delay.millis()));
            co_await filling;
            std::vector<SpanData> const batch = recorder_.take_batch();
            if (batch.empty()) {
                continue;
            }
            in_flight_ = batch.size();
            auto sending = send_with_retries(encode_batch(batch));
            Attempt const attempt = co_await sending;
            account_for(attempt, std::ssize(batch));
            in_flight_ = 0;
            // The receiver's pause applies to all requests, and not only to the batch that is given
            // up.
            if (Duration const pause = requested_pause(attempt); pause > Duration()) {
                auto pausing =
                    until([this] { return recorder_.is_closed(); }, deadline_in(pause.millis()));
                co_await pausing;
            }
        }
    }

    /// Returns the number of spans that are queued or being sent. Any thread may call it.
    std::size_t pending() const { return recorder_.queued() + in_flight_.load(); }

private:
    using Attempt = Result<HttpResponse, NetError>;

    String encode_batch(std::vector<SpanData> const& batch) const
    {
        std::string plain = settings_.encoding == OtlpEncoding::json
                                ? spans_to_json(settings_.resource, batch)
                                : spans_to_protobuf(settings_.resource, batch);
        return settings_.compresses ? gzipped(std::move(plain)) : plain;
    }

    // A node that is ending cuts the pause short, and makes one last attempt.
    Task<Attempt> send_with_retries(String body)
    {
        Duration const deadline = exporter_time() + settings_.batch_timeout;
        for (RetryBackoff backoff(min_export_backoff, max_export_backoff);;) {
            HttpClientOptions const options{
                settings_.headers, std::min(settings_.request_timeout, deadline - exporter_time()),
                settings_.tls, 0};
            auto requesting = http_request("POST", settings_.url, body, options);
            Attempt attempt = co_await requesting;
            Duration const pause = backoff.next(current_runtime().random());
            Duration const retry_at = exporter_time() + std::max(pause, requested_pause(attempt));
            if (!is_transient(attempt) || retry_at >= deadline || recorder_.is_closed()) {
                co_return attempt;
            }
            auto pausing = until([this] { return recorder_.is_closed(); }, retry_at.millis());
            co_await pausing;
        }
    }

    void account_for(Attempt const& attempt, std::int64_t span_count)
    {
        if (attempt.is_error()) {
            return report_loss(
                "unavailable", span_count,
                fmt::format("{}; check that a receiver for OTLP over HTTP listens there",
                            attempt.error().message().view()));
        }
        if (attempt->status / 100 != 2) {
            return report_loss(is_transient(attempt) ? "unavailable" : "rejected", span_count,
                               describe_refusal(*attempt));
        }
        // A receiver should respond in the encoding of the request, but some always use JSON.
        bool const is_json = attempt->header("content-type").unwrap_or(String()).contains("json");
        PartialSuccess const partial =
            is_json ? response_from_json(attempt->body) : response_from_protobuf(attempt->body);
        std::int64_t const rejected =
            std::clamp<std::int64_t>(partial.rejected_spans, 0, span_count);
        export_metrics_.spans_exported.add(static_cast<double>(span_count - rejected));
        if (rejected != 0) {
            report_loss("rejected", rejected, quoted_response(partial.message));
        }
    }

    void report_loss(std::string_view reason, std::int64_t span_count, std::string_view cause)
    {
        if (Duration const now = exporter_time();
            !warned_at_ || now - *warned_at_ >= export_warning_interval) {
            warned_at_ = now;
            log_.write(LogLevel::warning,
                       fmt::format("traces: spans for {} are dropped: {}", shown_url_, cause));
        }
        metrics_.spans_dropped.add(static_cast<double>(span_count), reason);
    }

    OtlpSettings settings_;
    SpanRecorder& recorder_;
    Metrics& metrics_;
    ExportMetrics& export_metrics_;
    Log& log_;
    std::string shown_url_; // without the credentials and the query
    std::atomic<std::size_t> in_flight_{0};
    std::optional<Duration> warned_at_; // on the clock of the exporter's node
};

ExportMetrics::ExportMetrics(MetricFamily::Registry& registry)
    : spans_exported(registry, "janus_spans_exported_total",
                     "Spans that the receiver of traces has accepted.")
{}

SpanExport::SpanExport(Node& observed, OtlpSettings settings)
    : observed_(observed.runtime()),
      exporter_(std::make_unique<OtlpExporter>(with_resource_of(observed, std::move(settings)),
                                               *observed_.spans, observed_.metrics,
                                               observed_.get<ExportMetrics>(), observed_.log())),
      node_(private_node_options(), Seams{.log = &observed_.log()})
{
    hide_from_debugger(node_.runtime());
    start_function(node_.runtime(),
                   run_function<void>([this] { return exporter_->run(); }, outcome_),
                   /*is_background=*/true);
}

SpanExport::~SpanExport()
{
    observed_.spans->close();
    Runtime& runtime = node_.runtime();
    runtime.block_until([this] { return outcome_->done.load(); },
                        runtime.elapsed_milliseconds() + max_span_flush_time.millis());
    if (std::size_t const lost = exporter_->pending(); lost != 0) {
        observed_.log().write(LogLevel::warning,
                              fmt::format("traces: the node ends before the receiver has taken its "
                                          "last spans. Dropped spans: {}",
                                          lost));
    }
}

} // namespace janus::detail
