#pragma once
// OutputLog writes the runtime's log lines to a node's error output, where the lines of janus::log
// also go. Any thread may use it.

#include <string>

#include <janus/seams.hpp>
#include <janus/values/print.hpp>

#include "observe/log_line.hpp"

namespace janus::detail {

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

} // namespace janus::detail
