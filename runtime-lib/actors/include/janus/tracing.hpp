#pragma once
// Tracing of what the actors and supervisors of a system do.

#include <cstdint>
#include <string>
#include <string_view>

#include <janus/values/errors/exit_reason.hpp>
#include <janus/values/pid.hpp>
#include <janus/values/time_values.hpp>

namespace janus {

/// One event in the life of an actor or supervisor. Its strings and its `reason` are valid only
/// during the call of `Tracer::event`.
struct TraceEvent {
    /// What happened.
    enum class Kind : std::uint8_t {
        // These events concern a supervisor and, where they name one, its child.
        supervisor_begins,  ///< The supervisor creates its children.
        supervisor_started, ///< All children have started.
        child_starting,     ///< The child is told to start.
        child_started,      ///< The child's `on_start` has returned.
        child_stopping,     ///< The child is told to stop.
        child_killed,       ///< The child is killed, possibly after a timeout.
        child_ended,        ///< The child has ended with `reason`.
        restart_planned,    ///< The child will be restarted; see `restart_delay` and `row`.
        child_ordered,      ///< `stop_child` was called.
        stop_ordered,       ///< The supervisor was told to stop.
        gave_up,            ///< The supervisor gives up, and `text` explains why.
        supervisor_ended,   ///< The supervisor has ended with `reason`.
        // These events concern any actor.
        message, ///< The actor takes a message, whose type and case are in `text`.
        crashed, ///< The actor has crashed, and `text` is the crash report.
        ended    ///< An incarnation has ended with `reason`.
    };

    Kind kind = Kind::message;          ///< What happened.
    Duration elapsed;                   ///< The time since the system started, in whole ms.
    Pid actor;                          ///< The actor or supervisor concerned.
    std::string_view name;              ///< The name of that actor's class.
    Pid child;                          ///< The supervisor's child, if any.
    std::string_view id;                ///< The id of that child.
    ExitReason const* reason = nullptr; ///< The exit reason, or null.
    Duration restart_delay;             ///< The time until the planned restart.
    std::int64_t row = 0;               ///< The number of consecutive restarts, including this one.
    std::string_view text;              ///< Details, which depend on `kind`.
};

/// Formats an event as one line, such as `1.250 s  Shop <3> has started till <5>`.
std::string to_line(TraceEvent const& event);

/// Receives trace events, which arrive in order for each actor. Pass a tracer in `Seams`; a system
/// without one collects nothing.
class Tracer {
public:
    virtual ~Tracer() = default;
    /// Handles one event. It is called within the turn of the actor concerned, on any worker
    /// thread, so it must be quick and must not block.
    virtual void event(TraceEvent const& event) noexcept = 0;
};

} // namespace janus
