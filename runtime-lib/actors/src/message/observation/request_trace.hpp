#pragma once
// How a trace follows messages. The context is attached to the reply slot of a request, so it goes
// wherever the request goes, and `Cell::request` makes it the current span of the handler. A
// one-way message gets a slot for that purpose, the trace mark. No slot has a trace while tracing
// is off. Call these functions in a turn unless they say otherwise.

#include <optional>
#include <string_view>

#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "observe/span_context.hpp"
#include "scheduler/this_thread.hpp"
#include "spans/span.hpp"

namespace janus::detail {

// -- the sender

/// Begins the span of an ask, in a new trace if there is no current span. Any thread may call it
/// before the request is delivered. `runtime` must be tracing.
void begin_ask_span(Runtime& runtime, Envelope& envelope, ReplySlot& slot);
/// Ends the span of an ask whose reply is being published. Any thread may call it.
void end_ask_span(ReplySlot& slot) noexcept;
/// Ends the span of an ask with `Timeout` or `Cancelled`. Any thread may call it.
void end_abandoned_ask_span(ReplySlot& slot) noexcept;
/// Records that the reply is an error. Call it before publishing the reply.
void trace_failure(ReplySlot& slot, AskError const& error);
/// Lets a one-way message continue the current trace, if there is one.
void add_trace_mark(Envelope& envelope);
/// Calls `add_trace_mark` if the node is tracing. Any thread may call it.
inline void trace_send(Envelope& envelope)
{
    if (this_thread().spans != nullptr) [[unlikely]] {
        add_trace_mark(envelope);
    }
}
/// Records the span of a post, and returns the context to store with it. The post begins a new
/// trace if there is no current span. Returns nothing if tracing is off.
std::optional<SpanContext> trace_post(Envelope& message, std::string_view receiver_type);

// -- in transit

/// Returns the span that has sent the message, or null.
SpanContext const* sender_span(Envelope const& envelope) noexcept;
/// Makes `context` the span that has sent the message, which has none yet.
void set_sender_span(Envelope& envelope, SpanContext context);
/// Returns a trace for a slot that continues the work on `request`, or null if that has no trace.
OwnedTrace continue_trace(ReplySlot const& request);
bool is_trace_mark(ReplySlot const& slot) noexcept;
/// Returns whether the message has no slot, apart from a trace mark.
inline bool is_plain_send(Envelope const& envelope) noexcept
{
    return envelope.slot == 0 || is_trace_mark(*request_slot(envelope.slot));
}
/// Removes the message's trace mark and returns its trace. Returns null if there is no mark.
OwnedTrace remove_trace_mark(Envelope& envelope) noexcept;

// -- the receiver

/// Begins the span of the turn that takes the message, whose slot must have a trace.
void begin_turn_span(Cell& cell, Envelope& envelope);
/// Begins the span of a grain's activation, if `cell.request` has a trace. It ends like a turn's.
void begin_activation_span(Cell& cell);
/// Ends the span that the running cell has begun for this request, which must have a trace.
void end_turn_span(ReplySlot& request) noexcept;
/// Ends that span, if there is one, with the error that callers now get (`Current::drop_reason`) or
/// else with `error_name`. `request` is encoded like `Cell::request`.
void abort_turn_span(std::uintptr_t request, std::string_view error_name) noexcept;

/// Returns the current span, or else that of a grain's sampled turn whose handler has just ended.
std::optional<SpanContext> latest_span();

/// Begins a child of the current span, for a wait that is not for a message, such as a query. The
/// result is empty outside a sampled trace. Its error is `Cancelled` until `end_wait_span` ends it.
Span begin_wait_span(SpanKind kind);
/// Ends such a span with an error, or as a success if `error_name` is empty.
void end_wait_span(Span& span, std::string_view error_name = {});

/// Makes a span the current one of the running task while this object exists.
class TraceScope {
public:
    explicit TraceScope(SpanContext context);
    ~TraceScope();
    TraceScope(TraceScope const&) = delete;
    TraceScope& operator=(TraceScope const&) = delete;

private:
    Cell& cell_;
    std::uintptr_t const outer_request_;
};

} // namespace janus::detail
