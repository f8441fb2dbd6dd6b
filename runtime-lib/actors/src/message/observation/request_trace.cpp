// Begins and ends the spans of asks, posts and handlers. A RequestTrace on the request's reply slot
// holds both the caller's span and the handler's.

#include "message/observation/request_trace.hpp"

#include <atomic>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>

#include "message/dead_letter.hpp"
#include "message/effect_buffer.hpp"
#include "message/grain_directory.hpp"
#include "message/runtime.hpp"
#include "spans/span.hpp"

namespace janus::detail {

// The caller and the handler of a request may run at the same time, so each has its own members.
// A trace that is not sampled never changes, and so nested asks share it.
struct RequestTrace : Pooled {
    explicit RequestTrace(SpanContext sent_in)
        : sender(std::move(sent_in)), current_span_id(sender.span_id)
    {}

    SpanContext const sender;
    std::atomic<std::uint32_t> owners{1};

    // -- The caller's span, which the reply or the caller's abandoning of the request ends,
    // whichever is first
    Span ask;
    std::atomic<bool> is_ask_open{false};
    Runtime* runtime = nullptr;
    String reply_error; // belongs to the thread that completes the reply

    // -- The handler's span, which only the turns of `handler` use
    Span turn;
    std::atomic<Cell const*> handler{nullptr};
    std::atomic<std::uint64_t> current_span_id; // children that share the request read it too
};

namespace {

// An actor that keeps sending to itself would otherwise extend one trace forever.
constexpr std::uint8_t max_trace_hops = 100;

constexpr ReplyOperations trace_mark_operations{[](ReplySlot&, AskError) {},
                                                [](ReplySlot* slot) noexcept { delete slot; },
                                                /*is_request=*/false};

OwnedTrace make_trace(SpanContext context)
{
    return OwnedTrace(new RequestTrace(std::move(context)));
}

OwnedTrace share_trace(RequestTrace& trace) noexcept
{
    trace.owners.fetch_add(1, std::memory_order_relaxed);
    return OwnedTrace(&trace);
}

// Returns the trace of the request that the running cell is handling, or null.
RequestTrace* current_trace() noexcept
{
    Current const& now = this_thread();
    if (now.spans == nullptr || now.cell == nullptr || now.cell->request == 0) {
        return nullptr;
    }
    return request_slot(now.cell->request)->trace.get();
}

ReplySlot* new_trace_mark()
{
    auto* const mark = new ReplySlot(trace_mark_operations);
    mark->deadline = TimerWheel::never;
    return mark;
}

ReplySlot& slot_or_new_mark(Envelope& envelope)
{
    if (envelope.slot == 0) {
        ReplySlot* const mark = new_trace_mark();
        mark->state.store(ReplySlot::answered, std::memory_order_relaxed); // no caller waits
        envelope.slot = reinterpret_cast<std::uintptr_t>(mark);
    }
    return *request_slot(envelope.slot);
}

SpanContext current_span_of(RequestTrace const& trace)
{
    SpanContext context = trace.sender;
    context.span_id = trace.current_span_id.load(std::memory_order_relaxed);
    return context;
}

// Returns the context for a one-way message, or nothing if the message is not part of a trace.
std::optional<SpanContext> next_hop()
{
    std::optional<SpanContext> context = current_span();
    if (!context || context->hops >= max_trace_hops) {
        return std::nullopt;
    }
    ++context->hops;
    return context;
}

// A call with a key is named after the message that it carries. The runtime's other requests, such
// as the dashboard's, carry none.
std::string name_in_span(Runtime& runtime, Envelope& envelope)
{
    PayloadOperations const& payload = *envelope.operations;
    return payload.is_for_runtime && payload.type_name == "@KeyedCall"
               ? runtime.grains->name_of_request(envelope)
               : message_text(payload.type_name, payload.case_name(envelope.payload()));
}

// The attributes follow OpenTelemetry's semantic conventions for RPC and for messaging.
void describe_call(Span& span, std::string_view verb, std::string_view message)
{
    span.set_name(fmt::format("{} {}", verb, message));
    std::size_t const dot = message.find('.');
    span.set("rpc.system", "janus");
    span.set("rpc.service", message.substr(0, dot));
    if (dot != std::string_view::npos) {
        span.set("rpc.method", message.substr(dot + 1));
    }
}

void describe_messaging(Span& span, std::string_view operation, std::string_view operation_type,
                        std::string_view receiver_type)
{
    span.set("messaging.system", "janus");
    span.set("messaging.operation.name", operation);
    span.set("messaging.operation.type", operation_type);
    span.set("messaging.destination.name", shown_name(receiver_type));
}

std::string_view class_in_span(Cell const& cell)
{
    return shown_name(cell.actor_kind().name);
}

// Returns the handler's span, which is now the current span of the cell.
Span& begin_handler_span(Cell& cell, RequestTrace& trace, SpanKind kind)
{
    SpanContext context = trace.sender;
    trace.turn = cell.runtime->spans->begin(context, kind);
    trace.handler.store(&cell, std::memory_order_relaxed);
    trace.current_span_id.store(context.span_id, std::memory_order_relaxed);
    trace.turn.set("janus.actor.type", class_in_span(cell));
    if (Address const self = address_of(cell); self.is_grain()) {
        trace.turn.set("janus.grain", cell.runtime->grains->text_of(self.generation));
    }
    return trace.turn;
}

void end_handler_span(RequestTrace& trace) noexcept
{
    trace.turn.end();
    trace.handler.store(nullptr, std::memory_order_relaxed);
    trace.current_span_id.store(trace.sender.span_id, std::memory_order_relaxed);
}

bool is_handled_here(RequestTrace const& trace) noexcept
{
    Cell const* const handler = trace.handler.load(std::memory_order_relaxed);
    return handler != nullptr && handler == this_thread().cell;
}

bool claim_ask_span(RequestTrace& trace) noexcept
{
    return trace.sender.is_sampled() && trace.is_ask_open.exchange(false);
}

} // namespace

void ReleaseTrace::operator()(RequestTrace* trace) const noexcept
{
    if (trace->owners.fetch_sub(1, std::memory_order_acq_rel) == 1) {
        delete trace;
    }
}

std::optional<SpanContext> current_span()
{
    RequestTrace const* const trace = current_trace();
    return trace != nullptr ? std::optional(current_span_of(*trace)) : std::nullopt;
}

// -- the sender

void begin_ask_span(Runtime& runtime, Envelope& envelope, ReplySlot& slot)
{
    RequestTrace* const outer = current_trace();
    if (outer != nullptr && !outer->sender.is_sampled()) {
        slot.trace = share_trace(*outer);
        return;
    }
    SpanContext context = outer != nullptr ? current_span_of(*outer) : runtime.spans->new_trace();
    Span span = runtime.spans->begin(context, SpanKind::client);
    slot.trace = make_trace(std::move(context));
    if (span) {
        describe_call(span, "ask", name_in_span(runtime, envelope));
        slot.trace->ask = std::move(span);
        slot.trace->runtime = &runtime;
        slot.trace->is_ask_open.store(true, std::memory_order_relaxed);
    }
}

void trace_failure(ReplySlot& slot, AskError const& error)
{
    if (RequestTrace* const trace = slot.trace.get(); trace && trace->sender.is_sampled()) {
        trace->reply_error = error.name();
        if (is_handled_here(*trace)) {
            trace->turn.fail(trace->reply_error);
        }
    }
}

void end_ask_span(ReplySlot& slot) noexcept
{
    if (RequestTrace& trace = *slot.trace; claim_ask_span(trace)) {
        if (!trace.reply_error.is_empty()) {
            trace.ask.fail(trace.reply_error);
        }
        trace.ask.end();
    }
}

void end_abandoned_ask_span(ReplySlot& slot) noexcept
{
    if (RequestTrace& trace = *slot.trace; claim_ask_span(trace)) {
        bool const is_late = trace.runtime->elapsed_milliseconds() >= slot.deadline;
        trace.ask.fail(is_late ? "Timeout" : "Cancelled");
        trace.ask.end();
    }
}

void add_trace_mark(Envelope& envelope)
{
    if (std::optional<SpanContext> context = next_hop()) {
        set_sender_span(envelope, *std::move(context));
    }
}

std::optional<SpanContext> trace_post(Envelope& message, std::string_view receiver_type)
{
    SpanRecorder* const spans = this_thread().spans;
    if (spans == nullptr) {
        return std::nullopt;
    }
    std::optional<SpanContext> context = next_hop();
    if (!context) {
        context = spans->new_trace();
    }
    if (Span span = spans->begin(*context, SpanKind::producer)) {
        span.set_name("post " + name_in_span(*current_cell().runtime, message));
        describe_messaging(span, "post", "send", receiver_type);
    }
    return context;
}

// -- in transit

SpanContext const* sender_span(Envelope const& envelope) noexcept
{
    ReplySlot const* const slot = request_slot(envelope.slot);
    return slot != nullptr && slot->trace != nullptr ? &slot->trace->sender : nullptr;
}

void set_sender_span(Envelope& envelope, SpanContext context)
{
    slot_or_new_mark(envelope).trace = make_trace(std::move(context));
}

OwnedTrace continue_trace(ReplySlot const& request)
{
    return request.trace != nullptr ? make_trace(current_span_of(*request.trace)) : nullptr;
}

bool is_trace_mark(ReplySlot const& slot) noexcept
{
    return slot.operations == &trace_mark_operations;
}

OwnedTrace remove_trace_mark(Envelope& envelope) noexcept
{
    ReplySlot* const slot = request_slot(envelope.slot);
    if (slot == nullptr || !is_trace_mark(*slot)) {
        return nullptr;
    }
    OwnedTrace trace = std::move(slot->trace);
    envelope.slot = 0;
    drop_owner(*slot);
    return trace;
}

// -- the receiver

void begin_turn_span(Cell& cell, Envelope& envelope)
{
    ReplySlot& slot = *request_slot(envelope.slot);
    // A message can come from another system in this process, and that system may be tracing alone.
    if (!slot.trace->sender.is_sampled() || cell.runtime->spans == nullptr) {
        return;
    }
    bool const is_call = slot.operations->is_request && !slot.is_post;
    Span& span =
        begin_handler_span(cell, *slot.trace, is_call ? SpanKind::server : SpanKind::consumer);
    std::string const message = name_in_span(*cell.runtime, envelope);
    if (is_call) {
        describe_call(span, "handle", message);
    } else {
        span.set_name("handle " + message);
        describe_messaging(span, "handle", "process", class_in_span(cell));
    }
}

void begin_activation_span(Cell& cell)
{
    ReplySlot* const cause = request_slot(cell.request);
    if (cause != nullptr && cause->trace != nullptr && cause->trace->sender.is_sampled() &&
        cell.runtime->spans != nullptr) {
        begin_handler_span(cell, *cause->trace, SpanKind::internal)
            .set_name(fmt::format("activate {}", class_in_span(cell)));
    }
}

void end_turn_span(ReplySlot& request) noexcept
{
    RequestTrace& trace = *request.trace;
    if (!is_handled_here(trace)) {
        return;
    }
    if (EffectBuffer* const effects = this_thread().effects) {
        effects->ended_turn = std::make_unique<SpanContext>(current_span_of(trace));
    }
    end_handler_span(trace);
}

void abort_turn_span(std::uintptr_t request, std::string_view error_name) noexcept
{
    RequestTrace* const trace = request != 0 ? request_slot(request)->trace.get() : nullptr;
    if (trace != nullptr && is_handled_here(*trace)) {
        AskError const* const reason = this_thread().drop_reason;
        trace->turn.fail(reason != nullptr ? reason->name() : String(error_name));
        end_handler_span(*trace);
    }
}

std::optional<SpanContext> latest_span()
{
    EffectBuffer const* const effects = this_thread().effects;
    std::optional<SpanContext> span = current_span();
    if (!span && effects != nullptr && effects->ended_turn != nullptr) {
        span = *effects->ended_turn;
    }
    return span;
}

Span begin_wait_span(SpanKind kind)
{
    std::optional<SpanContext> context = current_span();
    Span span = context ? this_thread().spans->begin(*context, kind) : Span();
    span.fail("Cancelled");
    return span;
}

void end_wait_span(Span& span, std::string_view error_name)
{
    if (error_name.empty()) {
        span.clear_failure();
    } else {
        span.fail(error_name);
    }
    span.end();
}

// The mark is an open link of the call chain, so that deadlocks are still detected through it.
TraceScope::TraceScope(SpanContext context) : cell_(current_cell()), outer_request_(cell_.request)
{
    ReplySlot* const mark = new_trace_mark();
    mark->trace = make_trace(std::move(context));
    if (outer_request_ != 0) {
        mark->parent = share_request(cell_);
        mark->deadline = mark->parent->deadline;
    }
    cell_.request = reinterpret_cast<std::uintptr_t>(mark);
}

// A cell that is being destroyed has already released the mark.
TraceScope::~TraceScope()
{
    if (ReplySlot* const mark = request_slot(std::exchange(cell_.request, outer_request_))) {
        drop_owner(*mark);
    }
}

} // namespace janus::detail
