#pragma once
// The frames with which one node starts an actor on another, and supervises it there.
// docs/internals/remote-actors.md describes the protocol.

#include <cstdint>

#include "peer/frames.hpp"

namespace janus::detail {

/// Asks the receiving node, which becomes the host, to start an actor.
struct StartActorFrame {
    std::uint64_t start = 0; // identifies this incarnation in commands and reports
    std::uint32_t child = 0; // identifies a supervised child over all its restarts; 0 for `spawn`
    String signature;        // see ActorType
    Bytes arguments;
    JANUS_FRAME(start_actor, start, child, signature, arguments)
};

/// Carries a command for a supervised child to its host.
struct ChildCommandFrame {
    enum What : std::uint8_t {
        stop = 1, // end after the queued messages
        halt,     // end after the running message, and keep the mailbox
        kill,     // end now, and keep the mailbox
        discard   // the child will not be restarted on this host
    };
    /// An unlimited time is capped, so that the host can add it to its clock.
    static constexpr Duration max_time_left = days(365);

    std::uint8_t what = 0;
    std::uint64_t start = 0; // ignored for `discard`
    std::uint32_t child = 0;
    ExitReason reason{};
    Duration time_left{}; // for `halt`: the time until the supervisor kills the child
    JANUS_FRAME(child_command, what, start, child, reason, time_left)
};

/// Reports what has become of a start.
struct ActorReportFrame {
    enum What : std::uint8_t {
        spawned = 1, // the actor of a `spawn` exists; no further report follows
        accepted,    // the child is about to start
        started,     // the child's `on_start` has returned
        exited,      // the incarnation has ended, or could not be created
        refused,     // the host is draining, and has ignored the start with its calls
        draining     // the host is draining, so the child must leave
    };

    std::uint8_t what = 0;
    std::uint64_t start = 0;
    ActorName actor{};   // for `spawned` and `started`
    ExitReason reason{}; // for `exited`
    JANUS_FRAME(actor_report, what, start, actor, reason)
};

/// Asks a node to reply once the messages that it has sent to `receiver` are in that mailbox.
struct ArrivalFrame {
    std::uint64_t number = 0;
    ActorName receiver = {};
    bool is_reply = false;

    std::uint64_t& call_number() noexcept { return number; }
    JANUS_FRAME(arrival, number, receiver, is_reply)
};

/// The exit reason of an actor whose arguments could not be encoded or decoded.
inline ExitReason bad_arguments()
{
    return ExitReason{ExitReason::error{String("bad_arguments")}};
}

} // namespace janus::detail
