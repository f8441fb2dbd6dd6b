// Names actors in the log, and writes the lines of janus::log to the output of the running node.

#include "message/observation/log.hpp"

#include <array>
#include <atomic>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/log.hpp>
#include <janus/values/text/print.hpp>
#include <janus/values/text/text.hpp>

#include "message/grain_directory.hpp"
#include "message/runtime.hpp"
#include "observe/output.hpp"

namespace janus::detail {

std::string name_for_log(Address actor, std::string_view type)
{
    if (actor.is_grain() && actor.cell->runtime->grains != nullptr) {
        try {
            return actor.cell->runtime->grains->text_of(actor.generation);
        } catch (...) {
            // The program's own `to_text` for the key has panicked, so the number must do.
        }
    }
    return fmt::format("{}{}<{}>", shown_name(type), type.empty() ? "" : " ", actor.number);
}

std::string name_for_log(Address actor)
{
    ActorKind const* const kind = actor.cell->kind.load(std::memory_order_relaxed);
    bool const is_there = kind != nullptr && address_of(*actor.cell) == actor;
    return name_for_log(actor, is_there ? kind->name : std::string_view());
}

std::string task_name_for_log(Address owner)
{
    return "a task of " + name_for_log(owner);
}

} // namespace janus::detail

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
    line += detail::escape_controls(message);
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
