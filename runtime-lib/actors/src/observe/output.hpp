#pragma once
// The output streams of the process, and the log lines that go to them. Any thread may use them.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/seams.hpp>
#include <janus/values/text/print.hpp>

#include "values/utf8.hpp"

namespace janus::detail {

// -- log lines

enum class LogFormat : std::uint8_t { untimed, timed, json };

/// Returns a line of plain text with its newline. With `timed`, the time in UTC precedes it.
std::string text_log_line(LogFormat format, std::string_view text);
// Returns a line for `--log-format json` with its newline. `fields` holds further JSON members,
// each preceded by a comma.
std::string json_log_line(LogLevel level, std::string_view message, std::string_view fields = {});

// OutputLog writes the runtime's log lines to a node's error output, where the lines of janus::log
// also go. Any thread may use it.
class OutputLog final : public Log {
public:
    // Writes lines of this level and above.
    OutputLog(LogLevel lowest, Output& output, LogFormat format)
        : lowest_(lowest), output_(output), format_(format)
    {}

    void write(LogLevel level, std::string_view line) noexcept override
    {
        try {
            if (level >= lowest_) {
                output_.error(format_ == LogFormat::json ? json_log_line(level, line)
                                                         : text_log_line(format_, line));
            }
        } catch (...) { // there is nowhere left to report it
        }
    }

private:
    LogLevel const lowest_;
    Output& output_;
    LogFormat const format_;
};

// -- the standard output and error of the process, which every system uses by default

// Returns both streams. The object is never destroyed, because actors may print during static
// destruction.
Output& process_output();

/// Makes standard output drop lines when its reader stalls, as standard error always does. Until
/// then a `print` waits for the reader, because its text may be the result of the program.
void treat_standard_output_as_log() noexcept;
/// Sets the format of the line that reports dropped lines.
void report_dropped_lines_as(LogFormat format) noexcept;
/// Returns how many lines the process has dropped from both streams.
std::uint64_t dropped_log_lines();
/// Returns whether a stalled reader keeps `stdout` of stdio locked. Call it after `flush`.
bool is_stdio_blocked();

} // namespace janus::detail
