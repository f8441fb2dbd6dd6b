#include "observe/log_line.hpp"

#include <array>
#include <ctime>

#include <fmt/format.h>

#include "observe/span_context.hpp"
#include "seams/real_world.hpp"

namespace janus::detail {

namespace {

// Returns the fields that name the current span, or an empty string if there is none.
std::string span_fields()
{
    std::optional<SpanContext> const span = current_span();
    return span
               ? fmt::format(" trace_id={} span_id={}", span->trace_id_text(), span->span_id_text())
               : std::string();
}

// Returns the time as in RFC 3339, followed by a space.
std::string log_time_prefix()
{
    std::int64_t const now_ms = RealClock().wall_nanoseconds() / 1'000'000;
    std::time_t const whole_seconds = now_ms / 1'000;
    std::tm parts{};
    ::gmtime_r(&whole_seconds, &parts);
    return fmt::format("{}-{:02}-{:02}T{:02}:{:02}:{:02}.{:03}Z ", parts.tm_year + 1900,
                       parts.tm_mon + 1, parts.tm_mday, parts.tm_hour, parts.tm_min, parts.tm_sec,
                       now_ms % 1'000);
}

} // namespace

std::string text_log_line(LogFormat format, std::string_view text)
{
    return fmt::format("{}{}{}\n", format == LogFormat::timed ? log_time_prefix() : "", text,
                       span_fields());
}

std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields)
{
    constexpr std::array levels{"debug", "info", "warn", "error", "off"};
    std::optional<SpanContext> const span = current_span();
    std::string const ids = span ? fmt::format(R"(,"trace_id":"{}","span_id":"{}")",
                                               span->trace_id_text(), span->span_id_text())
                                 : std::string();
    return fmt::format("{{\"time\":{},\"level\":\"{}\",\"message\":{}{}{}}}\n",
                       RealClock().wall_nanoseconds() / 1'000'000,
                       levels[static_cast<std::size_t>(level)], json_quoted(message), fields, ids);
}

} // namespace janus::detail
