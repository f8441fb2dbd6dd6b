#pragma once
// SpanContext identifies one span of a distributed trace, as W3C Trace Context defines it.

#include <cstdint>
#include <optional>
#include <string>
#include <string_view>

#include <janus/string.hpp>

namespace janus::detail {

struct SpanContext {
    static constexpr std::uint8_t sampled_flag = 1;

    std::uint64_t trace_high = 0; ///< The first eight bytes of the trace id.
    std::uint64_t trace_low = 0;
    std::uint64_t span_id = 0; ///< It is 0 until the first span of a new trace has begun.
    std::uint8_t flags = 0;
    /// The number of sends and posts that lead to this span, one having caused the next.
    std::uint8_t hops = 0;
    String state = {}; ///< The value of the header `tracestate`.

    /// Reads the values of the two headers. Returns nothing if `traceparent` is invalid. A
    /// `tracestate` that is too long is shortened, and one with invalid characters is left out.
    static std::optional<SpanContext> from_headers(std::string_view traceparent,
                                                   std::string_view tracestate);
    /// Reads the result of `to_bytes`. Returns nothing if the bytes are invalid.
    static std::optional<SpanContext> from_bytes(std::string_view bytes);

    bool is_sampled() const noexcept { return (flags & sampled_flag) != 0; }
    /// Returns 32 hexadecimal digits.
    std::string trace_id_text() const;
    /// Returns 16 hexadecimal digits.
    std::string span_id_text() const;
    /// Returns the value of the header `traceparent`.
    std::string traceparent() const;
    /// Returns the form that travels between nodes and is stored with a post.
    std::string to_bytes() const;
};

/// Appends the eight bytes of an id, or of one half of a trace id, the most significant first.
void append_id(std::string& out, std::uint64_t id);

/// Returns the span in which the actor or task on this thread is running, sampled or not. Returns
/// nothing if there is none or tracing is off. message/observation/request_trace.cpp implements it.
std::optional<SpanContext> current_span();

} // namespace janus::detail
