#pragma once
// OutputLog: what the runtime has to say, on a node's error output. Programs write their own lines
// with janus::log, which ends in the same place. Any thread.

#include <string>

#include <janus/seams.hpp>
#include <janus/values/print.hpp>

namespace janus::detail {

class OutputLog final : public Log {
public:
    // Writes lines of this level and above as they are.
    OutputLog(LogLevel lowest, Output& output) : lowest_(lowest), output_(output) {}

    void write(LogLevel level, std::string_view line) noexcept override
    {
        try {
            if (level >= lowest_) {
                output_.error(std::string(line) + '\n');
            }
        } catch (...) { // there is nowhere left to report it
        }
    }

private:
    LogLevel const lowest_;
    Output& output_;
};

} // namespace janus::detail
