#include "observe/log_line.hpp"

#include <array>

#include <fmt/format.h>

#include <janus/values/text.hpp>

#include "seams/real_world.hpp"

namespace janus::detail {

std::string json_quoted(std::string_view text)
{
    std::string quoted;
    write_json_text(quoted, text);
    return quoted;
}

std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields)
{
    constexpr std::array levels{"debug", "info", "warn", "error", "off"};
    return fmt::format("{{\"time\":{},\"level\":\"{}\",\"message\":{}{}}}\n",
                       RealClock().wall_nanoseconds() / 1'000'000,
                       levels[static_cast<std::size_t>(level)], json_quoted(message), fields);
}

} // namespace janus::detail
