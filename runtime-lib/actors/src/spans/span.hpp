#pragma once
// A Span records one operation of a sampled trace, in OpenTelemetry's data model. It never holds
// the content of a message. One thread may use a span at a time.

#include <cstdint>
#include <memory>
#include <string>
#include <string_view>
#include <variant>
#include <vector>

#include <janus/values/time_values.hpp>

#include "observe/span_context.hpp"

namespace janus::detail {

class SpanRecorder;

/// The values are those of OTLP.
enum class SpanKind : std::uint8_t { internal = 1, server, client, producer, consumer };

struct SpanAttribute {
    std::string_view key;
    std::variant<std::string, std::int64_t> value; ///< A string is valid UTF-8.
};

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

} // namespace janus::detail
