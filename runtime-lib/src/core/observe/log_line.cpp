#include "observe/log_line.hpp"

#include <array>

#include <fmt/format.h>

#include "observe/span_context.hpp"
#include "seams/real_world.hpp"

namespace janus::detail {

std::string span_fields()
{
    std::optional<SpanContext> const span = current_span();
    return span
               ? fmt::format(" trace_id={} span_id={}", span->trace_id_text(), span->span_id_text())
               : std::string();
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
