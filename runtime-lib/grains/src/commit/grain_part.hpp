#pragma once
// A GrainPart is one optional feature of one grain. The activation and the committer consult the
// parts in the order of their ranks. A part is made on first use, and lives as long as the grain's
// cell. Only the turns of that cell use it. See docs/internals/grains.md for the rules.

#include <optional>

#include <janus/detail/grain/grain_base.hpp>

#include "actor/activation.hpp"
#include "commit/commit_queue.hpp"
#include "commit/grain_state.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

/// Describes how an incarnation has ended.
struct IncarnationEnd {
    enum class State : std::uint8_t {
        known,             ///< The next activation will find what was last written.
        commit_unknown,    ///< The last commits may have failed, so only the store knows.
        activation_failed, ///< The state could not be loaded, or `on_activate` has failed.
    };

    State state;
    ExitReason const& reason;
    AskError error;             ///< For the callers that are left without a reply.
    bool was_screening = false; ///< The incarnation has done nothing but deny requests.
};

/// What a part can need from its grain.
enum class PartNeed : std::uint8_t {
    turn,           ///< The part offers a turn, which precedes the mailbox.
    to_reply,       ///< A request has been accepted, and has no reply yet.
    to_stay_active, ///< The grain does not count as idle.
    only_to_retry,  ///< It stays active only to repeat what has failed, and may be evicted.
    to_keep_timers, ///< The part runs the grain's code on a timer, which ends with the activation.
    to_finish,      ///< A migration or a deactivation must wait. The part wakes the cell later.
    hooks,          ///< The part has work that runs the grain's code.
    cell,           ///< The part would lose something if the grain hibernated or released its cell.
    turns_first,    ///< Requests stay in the mailbox until the offered turns have run.
    early_start,    ///< `main` may be waiting for the part, so no stored work may wait for `main`.
    to_back_off     ///< The part lets the row stay overdue on purpose.
};

class GrainPart {
public:
    using Step = Activation::Step;

    GrainPart() = default;
    GrainPart(GrainPart const&) = delete;
    GrainPart& operator=(GrainPart const&) = delete;
    virtual ~GrainPart() = default;

    // -- The life of an incarnation

    /// Returns a task that loads what the part keeps outside the row, and yields whether it could.
    /// The row may lack its state. The part may also omit that, which is then read again.
    virtual std::optional<PolledTask<bool>> load(StoreRow&) { return std::nullopt; }
    /// Called when the row has been decoded, before any hook runs.
    virtual void on_restore(StoreRow const&) {}
    /// Called after the hooks of a deactivation, unless that has interrupted an atomic turn.
    virtual void before_last_commit() {}
    /// Returns after how long the part needs the grain again, if it does. The earliest time wins.
    virtual std::optional<Duration> on_end(IncarnationEnd const&) { return std::nullopt; }
    /// Called when the inactive grain is no longer known to belong to this process.
    virtual void on_leave() {}

    // -- Whenever the grain waits for a message outside an atomic turn, in this order

    /// Continues the part's protocol. The commit that follows releases what it sends.
    virtual void before_commit() {}
    /// Returns true if the part needs a turn at once, which shares the next commit with what has
    /// just happened.
    virtual bool extends_commit() { return false; }
    /// Returns a step other than `proceed` to take precedence over all messages.
    virtual Step next_step(bool /*is_committing*/) { return Step::proceed; }
    /// Returns true if the first message must stay in the mailbox, because the part is overloaded.
    /// The part wakes the cell later, and may refuse asks instead.
    virtual bool hold_messages() { return false; }

    // -- Turns and requests

    /// Runs a turn that the part has asked for, and returns the result of `start_turn`.
    virtual Behaviour begin_turn() { return {}; }
    /// Called after each turn that may have changed the state, before its commit.
    virtual void on_message_end() {}
    /// Moves the content out of a request of the part's kind, and returns true. If `may_stay`, it
    /// may return false instead, and take the request from the mailbox in `before_commit`.
    virtual bool accept(Envelope& /*request*/, bool /*may_stay*/) { return false; }
    /// Returns true if an ask with this message must fail with `MailboxFull`.
    virtual bool refuses(Envelope& /*message*/, ReplySlot const&) const { return false; }

    /// Called whenever the grain looks for changes. The commit has no row if that is unchanged.
    virtual void add_to_commit(Commit&) {}

    /// Returns whether the part has this need now. The activation asks for one need at a time,
    /// because some answers read the clock or a list.
    virtual bool needs(PartNeed) const { return false; }
};

/// The parts of one grain, in the order of their ranks.
struct GrainParts : RankedList<GrainPart> {
    /// Returns the first part with the need, or null.
    GrainPart* first_with(PartNeed what) const
    {
        return first([what](GrainPart const& part) { return part.needs(what); });
    }
    bool need(PartNeed what) const { return first_with(what) != nullptr; }
};

} // namespace janus::detail
