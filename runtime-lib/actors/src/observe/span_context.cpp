// Parses and writes a SpanContext, both as the headers of W3C Trace Context and as bytes.

#include "observe/span_context.hpp"

#include <algorithm>
#include <charconv>
#include <vector>

#include <fmt/format.h>

namespace janus::detail {

namespace {

// The flags "sampled" and "random trace id". A sender must clear the flags that it does not know.
constexpr std::uint8_t known_trace_flags = 3;
// W3C Trace Context asks for at least this many characters to be passed on.
constexpr std::size_t max_tracestate_size = 512;

std::optional<std::uint64_t> parse_lower_hex(std::string_view digits)
{
    if (digits.find_first_not_of("0123456789abcdef") != std::string_view::npos) {
        return std::nullopt;
    }
    std::uint64_t number = 0;
    std::from_chars(digits.data(), digits.data() + digits.size(), number, 16);
    return number;
}

std::uint64_t id_at(std::string_view bytes, std::size_t offset)
{
    std::uint64_t id = 0;
    for (char const byte : bytes.substr(offset, sizeof id)) {
        id = id << 8 | static_cast<unsigned char>(byte);
    }
    return id;
}

// The grammar is that of W3C Trace Context, level 2.
bool is_tracestate_entry(std::string_view key, std::string_view value)
{
    constexpr std::size_t max_size = 256;
    auto const is_alphanumeric = [](char c) {
        return (c >= 'a' && c <= 'z') || (c >= '0' && c <= '9');
    };
    auto const fits_key = [&](char c) {
        return is_alphanumeric(c) || std::string_view("_-*/@").find(c) != std::string_view::npos;
    };
    auto const fits_value = [](char c) { return c >= ' ' && c <= '~' && c != '='; };
    return !key.empty() && key.size() <= max_size && is_alphanumeric(key.front()) &&
           std::ranges::all_of(key, fits_key) && !value.empty() && value.size() <= max_size &&
           std::ranges::all_of(value, fits_value);
}

// An invalid list is dropped as a whole. A valid one loses its empty entries, the repetitions of a
// key, and as many entries at its end as its size requires.
String acceptable_tracestate(std::string_view state)
{
    constexpr std::size_t max_entries = 32;
    std::vector<std::string_view> keys;
    std::string accepted;
    for (std::size_t at = 0; (at = state.find_first_not_of(", \t", at)) != state.npos;) {
        std::string_view entry = state.substr(at, state.find(',', at) - at);
        entry = entry.substr(0, entry.find_last_not_of(" \t") + 1);
        at += entry.size();
        std::string_view const key = entry.substr(0, entry.find('='));
        if (keys.size() == max_entries || key == entry ||
            !is_tracestate_entry(key, entry.substr(key.size() + 1))) {
            return {};
        }
        if (std::ranges::count(keys, key) == 0) {
            accepted.append(keys.empty() ? "" : ",").append(entry);
        }
        keys.push_back(key);
    }
    if (accepted.size() > max_tracestate_size) {
        std::size_t const comma = accepted.rfind(',', max_tracestate_size);
        accepted.resize(comma == std::string::npos ? 0 : comma);
    }
    return String(accepted);
}

std::optional<SpanContext> if_ids_are_valid(SpanContext context)
{
    if ((context.trace_high | context.trace_low) == 0 || context.span_id == 0) {
        return std::nullopt;
    }
    context.flags &= known_trace_flags;
    return context;
}

} // namespace

// The layout is `00-<32 digits>-<16 digits>-<2 digits>`. A later version may append more fields.
std::optional<SpanContext> SpanContext::from_headers(std::string_view traceparent,
                                                     std::string_view tracestate)
{
    constexpr std::size_t size = 55;
    if (traceparent.size() < size || traceparent[2] != '-' || traceparent[35] != '-' ||
        traceparent[52] != '-') {
        return std::nullopt;
    }
    auto const version = parse_lower_hex(traceparent.substr(0, 2));
    auto const high = parse_lower_hex(traceparent.substr(3, 16));
    auto const low = parse_lower_hex(traceparent.substr(19, 16));
    auto const span = parse_lower_hex(traceparent.substr(36, 16));
    auto const bits = parse_lower_hex(traceparent.substr(53, 2));
    if (!version || !high || !low || !span || !bits || *version == 0xff ||
        (traceparent.size() > size && (*version == 0 || traceparent[size] != '-'))) {
        return std::nullopt;
    }
    return if_ids_are_valid({*high, *low, *span, static_cast<std::uint8_t>(*bits), 0,
                             acceptable_tracestate(tracestate)});
}

std::optional<SpanContext> SpanContext::from_bytes(std::string_view bytes)
{
    constexpr std::size_t state_offset = 26; // after three 8-byte numbers, the flags and the hops
    if (bytes.size() < state_offset) {
        return std::nullopt;
    }
    return if_ids_are_valid(
        {id_at(bytes, 0), id_at(bytes, 8), id_at(bytes, 16), static_cast<std::uint8_t>(bytes[24]),
         static_cast<std::uint8_t>(bytes[25]), acceptable_tracestate(bytes.substr(state_offset))});
}

std::string SpanContext::to_bytes() const
{
    std::string bytes;
    append_id(bytes, trace_high);
    append_id(bytes, trace_low);
    append_id(bytes, span_id);
    bytes += static_cast<char>(flags);
    bytes += static_cast<char>(hops);
    bytes += state.view();
    return bytes;
}

std::string SpanContext::trace_id_text() const
{
    return fmt::format("{:016x}{:016x}", trace_high, trace_low);
}

std::string SpanContext::span_id_text() const
{
    return fmt::format("{:016x}", span_id);
}

std::string SpanContext::traceparent() const
{
    return fmt::format("00-{}-{}-{:02x}", trace_id_text(), span_id_text(), flags);
}

void append_id(std::string& out, std::uint64_t id)
{
    for (int shift = 56; shift >= 0; shift -= 8) {
        out += static_cast<char>(id >> shift);
    }
}

} // namespace janus::detail
