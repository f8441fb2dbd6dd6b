#include <janus/log.hpp>

#include <array>
#include <atomic>
#include <string>

#include <janus/detail/scheduler/current.hpp>
#include <janus/values/print.hpp>
#include <janus/values/text.hpp>

#include "message/runtime.hpp"
#include "observe/log_line.hpp"

namespace janus::log {

namespace {

std::atomic<LogLevel>& lowest_level()
{
    static std::atomic<LogLevel> outside_of_nodes{LogLevel::info};
    detail::Cell const* const cell = detail::current().cell;
    return cell != nullptr ? cell->runtime->log_level : outside_of_nodes;
}

// Quotes a value that would otherwise be ambiguous in a `key=value` list.
void append_value(std::string& line, std::string_view value)
{
    constexpr std::string_view misleading{" \"=\\\t\r\n"};
    if (!value.empty() && value.find_first_of(misleading) == std::string_view::npos) {
        line += value;
        return;
    }
    detail::write_quoted(line, value);
}

} // namespace

void write(LogLevel level, std::string_view message, Fields fields)
{
    constexpr std::array<std::string_view, 4> labels{"[DEBUG] ", "[INFO] ", "[WARN] ", "[ERROR] "};
    if (level == LogLevel::off || level < lowest_level().load(std::memory_order_relaxed)) {
        return;
    }
    detail::Cell const* const cell = detail::current().cell;
    auto const format = cell != nullptr ? cell->runtime->log_format : detail::LogFormat::untimed;
    if (format == detail::LogFormat::json) {
        std::string members;
        for (Field const& field : fields) {
            members +=
                ',' + detail::json_quoted(field.key) + ':' + detail::json_quoted(field.text.view());
        }
        return output().error(detail::json_log_line(level, message, members));
    }
    std::string line(labels[static_cast<std::size_t>(level)]);
    line += message;
    for (Field const& field : fields) {
        line += ' ';
        line += field.key;
        line += '=';
        append_value(line, field.text.view());
    }
    output().error(detail::text_log_line(format, line));
}

void set_level(LogLevel lowest)
{
    lowest_level().store(lowest, std::memory_order_relaxed);
}

} // namespace janus::log
