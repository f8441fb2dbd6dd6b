#pragma once
// A line of the log under `--log-format json`. Any thread.

#include <string>

#include <janus/seams.hpp>

namespace janus::detail {

std::string json_quoted(std::string_view text);
// With its newline. `fields` are further members, each behind a comma.
std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields = {});

} // namespace janus::detail
