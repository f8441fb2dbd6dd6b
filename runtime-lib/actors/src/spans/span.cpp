#include "spans/span.hpp"

#include <algorithm>
#include <utility>

#include "spans/span_recorder.hpp"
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

} // namespace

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

} // namespace janus::detail
