#pragma once
// The spans of distributed traces: their data, their sampling, and their queue for the exporter.

#include <cstdint>
#include <deque>
#include <functional>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

#include "observe/span_context.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class SpanRecorder;

/// The values are those of OTLP.
enum class SpanKind : std::uint8_t { internal = 1, server, client, producer, consumer };

struct SpanAttribute {
    std::string_view key;
    std::variant<std::string, std::int64_t> value; ///< A string is valid UTF-8.
};

/// What is exported about one span.
struct SpanData {
    SpanContext context;
    std::uint64_t parent_id = 0; ///< It is 0 for the first span of a trace.
    SpanKind kind = SpanKind::internal;
    Duration start = {}; ///< The time since 1970.
    Duration end = {};   ///< The time since 1970.
    std::string name = {};
    std::vector<SpanAttribute> attributes = {};
    std::string error = {}; ///< The name of the error, or empty if the operation has succeeded.
};

/// A Span records one operation of a sampled trace, in OpenTelemetry's data model. It never holds
/// the content of a message. One thread may use a span at a time.
/// A span that is not sampled, or has ended, is empty. All methods then do nothing.
class Span {
public:
    Span() = default;
    Span(std::shared_ptr<SpanRecorder> recorder, SpanData data);
    Span(Span&&) noexcept = default;
    /// Ends this span first.
    Span& operator=(Span&& other) noexcept;
    ~Span() { end(); }

    explicit operator bool() const noexcept { return open_ != nullptr; }

    /// Sets the name, which must be one of few, because receivers group spans by their names.
    void set_name(std::string name);
    /// Adds an attribute. `key` must be a literal. A long value is shortened.
    void set(std::string_view key, std::string_view value);
    void set(std::string_view key, std::int64_t value);
    /// Marks the operation as failed. Anything but an identifier or a number is replaced by
    /// `_OTHER`, because a program can make an error from text that holds its data.
    void fail(std::string_view error_name);
    /// Undoes `fail`.
    void clear_failure();
    /// Passes the span to its recorder. It does not wait for the export.
    void end() noexcept
    {
        if (open_ != nullptr) {
            submit();
        }
    }

private:
    struct Open {
        std::shared_ptr<SpanRecorder> recorder;
        SpanData data;
    };

    void submit() noexcept;

    std::unique_ptr<Open> open_;
};

class Metrics;

/// The defaults are those of the OpenTelemetry specification.
struct SpanSettings {
    double sampled_ratio = 1;   ///< The share of the traces that are sampled, from 0 to 1.
    bool follows_parent = true; ///< An HTTP client's decision takes precedence over the ratio.
    std::size_t max_queued = 2'048;
    std::size_t max_batch = 512;
};

// SpanRecorder decides which traces a node samples, begins their spans, and queues the ended spans
// for the exporter. A node has one only if tracing is on. Any thread may use it.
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
