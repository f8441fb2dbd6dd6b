#pragma once
// Runs the turns that the parts of a grain offer, by the rules in commit/turn_rules.hpp. No other
// file begins, undoes or ends an atomic turn. Only the turns of the grain's cell use it.

#include <exception>
#include <functional>
#include <variant>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/task.hpp>

#include "commit/turn_rules.hpp"
#include "delivery/stored_posts.hpp"
#include "message/dead_letter.hpp"
#include "quarantine/quarantine.hpp"

namespace janus::detail {

/// A message that a part hands to the grain's `receive`.
struct TurnMessage {
    OwnedEnvelope envelope;
    /// The request of a call, whose deadline and call chain the handler gets, or null for a post.
    ReplySlot* caller = nullptr;
    bool wants_reply = true;
    bool is_sender_stalled = false; ///< See `PostDelivery`.
};

/// How the code of a turn has ended.
struct TurnResult {
    TurnOutcome outcome;
    std::exception_ptr panic; ///< Is set only with `OnTurnPanic::contain`.
};

/// A turn that a part wants to run.
struct GrainTurn {
    TurnCause cause;
    /// A message for the grain's `receive`, or a hook that has yet to start.
    std::variant<TurnMessage, Task<>> code;
    /// Called when the turn has been kept or undone, unless the incarnation has ended in it. What
    /// this function changes and sends is a part of the turn's commit.
    std::function<void(TurnResult)> record;
    Attempt* attempt = nullptr;  ///< It has its final verdict, and lives until `record` is called.
    std::int64_t number = 0;     ///< Of the post, if the attempt is for posts.
    bool is_from_client = false; ///< A supervisor must not count a crash that any client can cause.
};

/// Begins the turn, and returns the result for `GrainPart::begin_turn`.
Behaviour start_turn(GrainActivation& grain, GrainTurn turn);
/// Runs a whole turn that only reads, and whose code never waits.
void run_read_only_turn(GrainActivation& grain, GrainTurn turn);

/// Identifies the work of a turn in all processes.
struct TurnWork {
    TurnCause cause;
    std::string_view name;        ///< Tells the work from the grain's other work with this cause.
    std::optional<Timestamp> due; ///< Since when it may have been tried, if it may.
    std::int64_t first = 0;       ///< With `last`, a range of post numbers.
    std::int64_t last = 0;
    bool is_covered = false; ///< The handler of a post waits for it, and has an attempt of its own.
};

/// Returns whether the work may run. It fills an empty `attempt` if the work may have ended a
/// process. `describe` returns a `RecoveredWork::text`.
AttemptVerdict ask_quarantine(GrainContext const& grain, Attempt& attempt, TurnWork const& work,
                              std::function<std::string()> const& describe);

} // namespace janus::detail
