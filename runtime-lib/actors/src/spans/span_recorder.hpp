#pragma once
// SpanRecorder decides which traces a node samples, begins their spans, and queues the ended spans
// for the exporter. A node has one only if tracing is on. Any thread may use it.

#include <deque>
#include <functional>
#include <memory>
#include <vector>

#include <janus/seams.hpp>

#include "seams/lock.hpp"
#include "spans/span.hpp"

namespace janus::detail {

class Metrics;

/// The defaults are those of the OpenTelemetry specification.
struct SpanSettings {
    double sampled_ratio = 1;   ///< The share of the traces that are sampled, from 0 to 1.
    bool follows_parent = true; ///< An HTTP client's decision takes precedence over the ratio.
    std::size_t max_queued = 2'048;
    std::size_t max_batch = 512;
};

class SpanRecorder : public std::enable_shared_from_this<SpanRecorder> {
public:
    /// The references must be valid until `close`, and for as long as spans are begun.
    SpanRecorder(SpanSettings const& settings, Clock& clock, Random& random, Metrics& metrics)
        : settings_(settings), clock_(clock), random_(random), metrics_(metrics)
    {}

    /// Returns the context of a new trace, which has no span yet.
    SpanContext new_trace();
    /// Applies the sampler to a context that another service has sent.
    SpanContext accept(SpanContext remote);
    /// Begins a child of the span that `context` names, and makes `context` name the child. The
    /// result is empty unless the trace is sampled.
    Span begin(SpanContext& context, SpanKind kind);
    /// Queues a span that ends now. If the queue is full, the span is dropped and counted.
    void submit(SpanData span) noexcept;

    // -- for the exporter
    /// Sets the function that is called when a batch has filled up, and by `close`. It runs under
    /// the recorder's lock, so it must only wake the exporter.
    void set_listener(std::function<void()> listener);
    bool has_full_batch();
    /// Removes the oldest spans, as many as one request may carry.
    std::vector<SpanData> take_batch();
    std::size_t queued();
    /// Discards all spans that end from now on. The queued spans can still be taken.
    void close();
    bool is_closed();

private:
    std::uint64_t new_id();
    bool is_within_ratio(SpanContext const& context) const;

    SpanSettings const settings_;
    Clock& clock_;
    Random& random_;
    Metrics& metrics_;

    Lock lock_;
    std::deque<SpanData> queue_;
    std::function<void()> listener_;
    bool is_closed_ = false;
};

} // namespace janus::detail
