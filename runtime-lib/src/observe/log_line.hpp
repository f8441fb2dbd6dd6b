#pragma once
// Formats log lines for `--log-format json`. Any thread may call these functions.

#include <string>

#include <janus/seams.hpp>

namespace janus::detail {

std::string json_quoted(std::string_view text);
// Returns a line with its newline. `fields` holds further JSON members, each preceded by a comma.
std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields = {});

} // namespace janus::detail
