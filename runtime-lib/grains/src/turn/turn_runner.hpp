#pragma once
// Runs the turns that the parts of a grain offer, by the rules in commit/turn_rules.hpp. No other
// file begins, undoes or ends an atomic turn. Only the turns of the grain's cell use it.

#include <exception>
#include <functional>
#include <memory>
#include <optional>
#include <variant>

#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/wire/wire_type.hpp>
#include <janus/task.hpp>

#include "commit/grain_part.hpp"
#include "commit/turn_rules.hpp"
#include "delivery/stored_posts.hpp"
#include "message/dead_letter.hpp"
#include "message/timer.hpp"
#include "quarantine/quarantine.hpp"

namespace janus::detail {

/// A message that a part hands to the grain's `receive`.
struct TurnMessage {
    OwnedEnvelope envelope;
    /// The request of a call, whose deadline and call chain the handler gets, or null for a post.
    ReplySlot* caller = nullptr;
    bool wants_reply = true;
    /// The post's sender is waiting for this grain, so backpressure must not pause the handler.
    bool is_sender_stalled = false;
};

/// Finds the `Reply` field of a message whose type is known only at run time.
struct ReplyFieldFinder final : PartVisitor {
    void field(std::string_view, void* value, WireType const& type) override
    {
        if (type.form == WireForm::reply) {
            reply = value;
            reply_type = type.reply;
        }
    }
    bool element(void*, WireType const&) override { return true; }

    void* reply = nullptr;
    ReplyWireType const* reply_type = nullptr;
};

/// What a TurnHolder remembers of a message between the runs of its turn.
struct TurnHistory {
    Timestamp first_run = {};
    std::uint64_t tie_breaker = 0;
    std::uint32_t repetitions = 0;
    std::uint32_t timeouts = 0;
    std::uint32_t refused_writes = 0;
    bool has_lost_node = false; ///< An earlier run may have ended a process.
};

/// Stays with a message that waits for the next run of its turn.
struct TurnRepetition {
    TurnHistory history;
    std::optional<Countdown> pause = {}; ///< Wakes the grain's cell.
    std::uint32_t place = 0;             ///< The `taken_messages` after which the next run is due.
    std::uint32_t turns_begun = 0;       ///< When the pause was last extended.
};

/// Makes a message wait for `time`, and for the messages that are in the mailbox now. Repetitions
/// would otherwise keep out the very transaction for whose end they wait.
void begin_pause(GrainActivation& grain, TurnRepetition& repetition, Duration time);
/// Returns true if a message must still wait for its next run. The cell is then woken later.
bool continue_pause(GrainContext const& grain, std::unique_ptr<TurnRepetition> const& repetition);

/// How the code of a turn has ended.
struct TurnResult {
    /// Only the turn of a TurnHolder can end in another way than `decided`.
    enum class Ending : std::uint8_t {
        decided, ///< The part records the outcome.
        stored,  ///< The outcome that `GrainTurn::stage` has recorded is in the store.
        failed,  ///< The turn is undone by an error that a repetition must not get from a record.
        repeated ///< The turn is undone, and the part must run it again with `repetition`.
    };

    TurnOutcome outcome;
    std::exception_ptr panic; ///< Set only with `OnTurnPanic::contain`.
    Ending ending = Ending::decided;
    std::unique_ptr<TurnRepetition> repetition = {};
};

/// A turn that a part wants to run.
struct GrainTurn {
    TurnCause cause;
    /// A message for the grain's `receive`, or a hook that has yet to start.
    std::variant<TurnMessage, Task<>> code;
    /// Called when the turn has been kept or undone, unless the incarnation has ended in it. What
    /// this function changes and sends is a part of the turn's commit.
    std::function<void(TurnResult)> record;
    /// The quarantine's permission for this turn, if one was needed. The attempt must have its
    /// final verdict, and must live until `record` is called.
    Attempt* attempt = nullptr;
    std::int64_t number = 0;     ///< The number of the post, if `attempt` covers a range of posts.
    bool is_from_client = false; ///< A supervisor must not count a crash that any client can cause.
    /// Records a successful outcome before the turn is decided, so that a write which the grain
    /// hands over includes it. A call with null takes that record back.
    std::function<void(TurnOutcome const*)> stage = {};
    std::unique_ptr<TurnRepetition> repetition = {}; ///< From the last `TurnResult`, if any.
    bool is_enlisted = false;                        ///< Another grain has enlisted this turn.
};

/// The part that decides the turns of `@atomic` and enlisted messages. Any error undoes such a
/// turn.
class TurnHolder : public GrainPart {
public:
    static constexpr int rank = part_rank::turn_holder;

    /// Called before the handler runs.
    virtual void begin_handler(GrainTurn const& turn) = 0;
    /// Called when the handler has returned. The grain is held until the task has finished, which
    /// may change the result. The task may be destroyed after this part.
    virtual PolledTask<> decide(GrainTurn& turn, TurnResult& result) = 0;
    /// Called after `GrainTurn::record`.
    virtual void end_turn() = 0;
};

/// Begins the turn, and returns the result for `GrainPart::begin_turn`.
Behaviour start_turn(GrainActivation& grain, GrainTurn turn);
/// Runs a whole turn that only reads, and whose code never waits.
void run_read_only_turn(GrainActivation& grain, GrainTurn turn);

/// Identifies the work of a turn in all processes.
struct TurnWork {
    TurnCause cause;
    std::string_view name; ///< Distinguishes the grain's work with the same cause.
    /// The earliest time at which a process may have begun this work, or nothing if the work is
    /// new. If a process was lost since then, the work is suspected of having ended that process.
    std::optional<Timestamp> due;
    std::int64_t first = 0; ///< `first` and `last` are the range of post numbers, if any.
    std::int64_t last = 0;
    /// The handler of a post is waiting for this work. That post has an attempt of its own, so an
    /// entry in the ledger does not call for a second attempt.
    bool is_covered = false;
};

/// Returns whether the work may run. Begins an attempt in `attempt`, if that is empty and the work
/// may have ended a process. `describe` names the work for the log; see `RecoveredWork::text`.
AttemptVerdict ask_quarantine(GrainContext const& grain, Attempt& attempt, TurnWork const& work,
                              std::function<std::string()> const& describe);

} // namespace janus::detail
