#pragma once
// Formats the parts of log lines. Any thread may call these functions.

#include <string>

#include <janus/seams.hpp>

#include "values/json_string.hpp"

namespace janus::detail {

/// Returns the fields that name the current span, for the end of a line of plain text. Returns an
/// empty string if there is no current span.
std::string span_fields();
// Returns a line for `--log-format json` with its newline. `fields` holds further JSON members,
// each preceded by a comma.
std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields = {});

} // namespace janus::detail
