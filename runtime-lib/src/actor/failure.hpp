#pragma once
// Names of a crash: the exit reason others see, the error `on_crash` gets, and the line of the
// crash report.

#include <exception>
#include <string>
#include <vector>

#include <janus/error.hpp>
#include <janus/seams.hpp>
#include <janus/values/exit_reason.hpp>

namespace janus::detail {

struct FailureText {
    ExitReason reason;
    Error error;
    std::string text;
    bool refused = false;              // the activation was not allowed: no crash
    bool reported = false;             // by the actor it happened to
    std::vector<void*> addresses = {}; // where a panic was thrown, the innermost first
    LogLevel level = LogLevel::error;  // of the crash report
};

// A grain cannot be active here, which is nobody's mistake.
class ActivationRefused : public EscapedError {
public:
    using EscapedError::EscapedError;
};

// The log tells already why, once for all that crash of it.
class ReportedError : public EscapedError {
public:
    using EscapedError::EscapedError;
};

// This actor ends because another one did, which has reported itself.
struct PropagatedExit {
    ExitReason reason;
};

FailureText describe_failure(std::exception_ptr const& failure);

} // namespace janus::detail
