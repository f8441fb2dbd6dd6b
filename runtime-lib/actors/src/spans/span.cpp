// Fills in spans, decides which traces are sampled, and queues the ended spans in batches.

#include "spans/span.hpp"

#include <algorithm>
#include <utility>

#include "observe/metrics.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

// Clients choose paths, headers and keys, so their length must not decide the memory of the queue.
constexpr std::size_t max_attribute_bytes = 512;
constexpr std::size_t max_error_name_bytes = 64;

bool is_error_name(std::string_view name)
{
    return !name.empty() && name.size() <= max_error_name_bytes &&
           std::ranges::all_of(name, [](char c) {
               return (c >= 'a' && c <= 'z') || (c >= 'A' && c <= 'Z') || (c >= '0' && c <= '9') ||
                      c == '_';
           });
}

// The OpenTelemetry Collector refuses a body above 20 MiB, and JSON may need six bytes for one.
constexpr std::size_t max_span_batch_bytes = std::size_t{2} << 20;

std::size_t estimated_bytes(SpanData const& span)
{
    constexpr std::size_t overhead = 64; // of a span and of each attribute
    std::size_t bytes = overhead + span.name.size() + span.context.state.view().size();
    for (SpanAttribute const& attribute : span.attributes) {
        auto const* const text = std::get_if<std::string>(&attribute.value);
        bytes += overhead + (text != nullptr ? text->size() : 0);
    }
    return bytes;
}

} // namespace

// -- spans

Span::Span(std::shared_ptr<SpanRecorder> recorder, SpanData data)
    : open_(std::make_unique<Open>(Open{std::move(recorder), std::move(data)}))
{}

Span& Span::operator=(Span&& other) noexcept
{
    end();
    open_ = std::move(other.open_);
    return *this;
}

void Span::set_name(std::string name)
{
    if (open_ != nullptr) {
        open_->data.name = std::move(name);
    }
}

// One string that is not UTF-8 would make a receiver reject the whole batch.
void Span::set(std::string_view key, std::string_view value)
{
    if (open_ != nullptr) {
        open_->data.attributes.push_back({key, as_utf8(value.substr(0, max_attribute_bytes))});
    }
}

void Span::set(std::string_view key, std::int64_t value)
{
    if (open_ != nullptr) {
        open_->data.attributes.push_back({key, value});
    }
}

void Span::fail(std::string_view error_name)
{
    if (open_ != nullptr) {
        open_->data.error = is_error_name(error_name) ? error_name : "_OTHER";
    }
}

void Span::clear_failure()
{
    if (open_ != nullptr) {
        open_->data.error.clear();
    }
}

void Span::submit() noexcept
{
    std::unique_ptr<Open> const ended = std::move(open_);
    if (!ended->data.error.empty()) {
        ended->data.attributes.push_back({"error.type", ended->data.error});
    }
    ended->recorder->submit(std::move(ended->data));
}

// -- the recorder

std::uint64_t SpanRecorder::new_id()
{
    return std::max<std::uint64_t>(random_.next(), 1); // 0 is not a valid id
}

// The last 56 bits of a trace id are random (W3C Trace Context, level 2). Deciding by them, as
// OpenTelemetry's probability sampler does, makes all services with one ratio keep the same traces.
bool SpanRecorder::is_within_ratio(SpanContext const& context) const
{
    constexpr std::uint64_t range = std::uint64_t{1} << 56;
    auto const kept =
        static_cast<std::uint64_t>(settings_.sampled_ratio * static_cast<double>(range));
    return context.trace_low % range >= range - kept;
}

SpanContext SpanRecorder::new_trace()
{
    SpanContext context{.trace_high = new_id(), .trace_low = new_id()};
    if (is_within_ratio(context)) {
        context.flags = SpanContext::sampled_flag;
    }
    return context;
}

SpanContext SpanRecorder::accept(SpanContext remote)
{
    if (!settings_.follows_parent && is_within_ratio(remote) != remote.is_sampled()) {
        remote.flags ^= SpanContext::sampled_flag;
    }
    if (!remote.is_sampled()) {
        remote.span_id = new_id();
    }
    return remote;
}

// The spans of a trace that is not sampled share one id, because no receiver will ever see them.
Span SpanRecorder::begin(SpanContext& context, SpanKind kind)
{
    std::uint64_t const parent_id = context.span_id;
    if (context.is_sampled() || parent_id == 0) {
        context.span_id = new_id();
    }
    if (!context.is_sampled()) {
        return {};
    }
    return {shared_from_this(), {context, parent_id, kind, nanoseconds(clock_.wall_nanoseconds())}};
}

void SpanRecorder::submit(SpanData span) noexcept
{
    LockGuard const guard(lock_);
    if (is_closed_) {
        return;
    }
    if (queue_.size() >= settings_.max_queued) {
        metrics_.spans_dropped.increment("queue_full");
        return;
    }
    span.end = std::max(span.start, nanoseconds(clock_.wall_nanoseconds()));
    queue_.push_back(std::move(span));
    if (queue_.size() == settings_.max_batch && listener_) {
        listener_();
    }
}

void SpanRecorder::set_listener(std::function<void()> listener)
{
    LockGuard const guard(lock_);
    listener_ = is_closed_ ? nullptr : std::move(listener);
}

bool SpanRecorder::has_full_batch()
{
    return queued() >= settings_.max_batch;
}

std::vector<SpanData> SpanRecorder::take_batch()
{
    std::vector<SpanData> batch;
    LockGuard const guard(lock_);
    for (std::size_t bytes = 0;
         !queue_.empty() && batch.size() < settings_.max_batch && bytes < max_span_batch_bytes;
         queue_.pop_front()) {
        bytes += estimated_bytes(queue_.front());
        batch.push_back(std::move(queue_.front()));
    }
    return batch;
}

std::size_t SpanRecorder::queued()
{
    LockGuard const guard(lock_);
    return queue_.size();
}

void SpanRecorder::close()
{
    LockGuard const guard(lock_);
    is_closed_ = true;
    if (std::function<void()> const listener = std::exchange(listener_, nullptr)) {
        listener();
    }
}

bool SpanRecorder::is_closed()
{
    LockGuard const guard(lock_);
    return is_closed_;
}

} // namespace janus::detail
