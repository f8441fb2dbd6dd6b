#pragma once
// Structured logging. `log.info("message", key: value)` in Janus writes the line `[INFO] message
// key=value` to standard error. Lines below `--log-level` are dropped. Any thread may log.

#include <initializer_list>
#include <string_view>

#include <janus/seams.hpp>
#include <janus/values/text/text.hpp>

/// Writes structured log lines to standard error.
namespace janus::log {

/// One `key=value` pair of a log line.
struct Field {
    /// Converts `value` with `to_text`. The name must outlive the field.
    template <class T>
    Field(std::string_view name, T const& value) : key(name), text(to_text(value))
    {}

    /// The name of the field.
    std::string_view key;
    /// The value as a string.
    String text;
};

/// The fields of one log line.
using Fields = std::initializer_list<Field>;

/// Writes one line at `level`, unless that level is below the current minimum.
void write(LogLevel level, std::string_view message, Fields fields);

/// Writes one line at the level `debug`.
inline void debug(std::string_view message, Fields fields = {})
{
    write(LogLevel::debug, message, fields);
}
/// Writes one line at the level `info`.
inline void info(std::string_view message, Fields fields = {})
{
    write(LogLevel::info, message, fields);
}
/// Writes one line at the level `warning`.
inline void warn(std::string_view message, Fields fields = {})
{
    write(LogLevel::warning, message, fields);
}
/// Writes one line at the level `error`.
inline void error(std::string_view message, Fields fields = {})
{
    write(LogLevel::error, message, fields);
}

/// Sets the minimum level for the node of the calling actor. If no actor is running on this thread,
/// sets the minimum level for lines that are written outside any node.
void set_level(LogLevel lowest);

} // namespace janus::log
