#pragma once
// Describes the failure of an actor to other actors, to `on_crash` and in the log.

#include <cstddef>
#include <cstdint>
#include <exception>
#include <map>
#include <string>
#include <vector>

#include <janus/detail/memory/memory_pool.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/error.hpp>
#include <janus/seams.hpp>
#include <janus/values/errors/exit_reason.hpp>

namespace janus::detail {

// -- the description of a failure
// The exit reason that other actors see, the error that `on_crash` gets, and the text of the crash
// report.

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

// Describes an exception of any type. `failure` must not be null.
FailureText describe_failure(std::exception_ptr const& failure);

// These identify the exits of a grain that its supervisor does not count. The grain is activated
// again at once after the first kind, and after a pause after the second.
bool is_uncounted_exit(ExitReason const& reason);
bool is_unavailability(ExitReason const& reason);
// Returns the exit reason for an error that the program has chosen, renamed if it would be mistaken
// for one of the two kinds above.
ExitReason as_own_failure(ExitReason const& reason);

// -- reports in the log
// Call these functions in the turn of the actor.

// The times of recent crashes in milliseconds, keyed by message number.
struct CrashRecord : Pooled {
    std::map<std::uint8_t, std::vector<std::int64_t>> times;
};

/// Logs a crash as one line with the actor, the error, its location and the message being handled.
/// A second line reports a poison message, which is a message that has crashed its actor three
/// times within the supervisor's window.
void report_crash(Cell& cell, FailureText const& failure);
/// Logs the failure of a hook or a `defer` that runs while its actor or task is already ending.
void report_failed_hook(Cell& cell, std::string_view hook, std::exception_ptr const& failure);
/// Returns `on_stop`, or for a grain `on_deactivate`, which stands for all its last hooks.
std::string_view name_of_stop_hook(Cell const& cell);
/// Logs that the time for stopping has ended a handler or a hook.
void report_unfinished_stop(Cell& cell);
/// Returns the name of the running actor, grain or task; see `name_for_log`.
std::string own_name_for_log(Cell const& cell);

/// Returns the name of the message that the cell has taken last, or an empty string.
std::string handled_message(Cell const& cell);

// -- the turn on this thread, for a signal handler

// Writes a string such as `Adder <3>` and returns its length. It does not allocate.
std::size_t describe_actor(char* buffer, std::size_t size) noexcept;
// Writes a string such as ` handling WorkMsg.Go`, or nothing, and returns its length. It may
// allocate.
std::size_t describe_message(char* buffer, std::size_t size) noexcept;

} // namespace janus::detail
