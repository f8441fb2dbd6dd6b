#pragma once
// Formats the parts of log lines. Any thread may call these functions.

#include <string>

#include <janus/seams.hpp>

#include "values/utf8.hpp"

namespace janus::detail {

enum class LogFormat : std::uint8_t { untimed, timed, json };

/// Returns a line of plain text with its newline. With `timed`, the time in UTC precedes it.
std::string text_log_line(LogFormat format, std::string_view text);
// Returns a line for `--log-format json` with its newline. `fields` holds further JSON members,
// each preceded by a comma.
std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields = {});

} // namespace janus::detail
