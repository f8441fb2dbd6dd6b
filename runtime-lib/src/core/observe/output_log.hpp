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
    OutputLog(LogLevel lowest, Output& output, bool as_json)
        : lowest_(lowest), output_(output), as_json_(as_json)
    {}

    void write(LogLevel level, std::string_view line) noexcept override
    {
        try {
            if (level >= lowest_) {
                output_.error(as_json_ ? json_log_line(level, line)
                                       : std::string(line) + span_fields() + '\n');
            }
        } catch (...) { // there is nowhere left to report it
        }
    }

private:
    LogLevel const lowest_;
    Output& output_;
    bool const as_json_;
};

} // namespace janus::detail
