#pragma once
// Translates the exception of a crash into the exit reason that other actors see, the error that
// `on_crash` gets, and the text of the crash report.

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
    bool refused = false;              // an activation was refused, which is not a crash
    bool reported = false;             // another actor has already logged the cause
    std::vector<void*> addresses = {}; // the backtrace of a panic, innermost call first
    LogLevel level = LogLevel::error;  // the level of the crash report
    std::string place = {};            // such as `till.jan:12`, if the cause is in the program
};

// Thrown if a grain cannot be activated on this node. That is not an error in the program.
class ActivationRefused : public EscapedError {
public:
    using EscapedError::EscapedError;
};

// An error whose cause was already logged once for all the actors that it crashes.
class ReportedError : public EscapedError {
public:
    using EscapedError::EscapedError;
};

// Ends this actor with the exit reason of another actor, whose end was already reported.
struct PropagatedExit {
    ExitReason reason;
};

FailureText describe_failure(std::exception_ptr const& failure);

// These identify the exits of a grain that its supervisor does not count. The grain is activated
// again at once after the first kind, and after a pause after the second.
bool is_uncounted_exit(ExitReason const& reason);
bool is_unavailability(ExitReason const& reason);
// Returns the exit reason for an error that the program has chosen, which must not pass for one of
// those.
ExitReason as_own_failure(ExitReason const& reason);

} // namespace janus::detail
