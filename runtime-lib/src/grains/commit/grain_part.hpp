#pragma once
// A GrainPart is one optional feature of one grain. The activation and the committer know the
// features only through this interface, and consult the parts in the order of their ranks. A part
// is made on first use, and lives as long as the grain's cell. Only the turns of that cell use it.
// docs/internals/grains.md states the rules between parts.

#include <optional>

#include <janus/detail/grain/grain_base.hpp>

#include "actor/activation.hpp"
#include "commit/commit.hpp"
#include "commit/ranked_list.hpp"
#include "commit/stored_state.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

struct StoredMessage;
struct TurnOutcome;

/// Describes how an incarnation has ended.
struct IncarnationEnd {
    enum class State : std::uint8_t {
        known,             ///< The next activation will find what was last written.
        commit_unknown,    ///< The last commits may have failed, so only the store knows.
        activation_failed, ///< The state could not be loaded, or `on_activate` has failed.
    };

    State state;
    ExitReason const& reason;
    AskError error; ///< For the callers that are left without a reply.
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
    virtual std::optional<PolledTask<bool>> load(StoreRow const&) { return std::nullopt; }
    /// Called when the row has been decoded, before any hook runs.
    virtual void on_restore(StoreRow const&) {}
    /// Called after the hooks of a deactivation.
    virtual void before_last_commit() {}
    /// Returns after how long the part needs the grain again, if it does. The earliest time wins.
    virtual std::optional<Duration> on_end(IncarnationEnd const&) { return std::nullopt; }
    /// Called when the inactive grain is no longer known to belong to this process.
    virtual void on_leave() {}
    /// Writes the hidden fields that the next host of the inactive grain would not find in a row.
    virtual void write_for_transfer(StateWriter&) const {}

    // -- Whenever the grain waits for a message outside an atomic turn, in this order
    /// Continues the part's protocol. The commit that follows releases what it sends.
    virtual void before_commit(Moment) {}
    /// Returns true to get a turn at once, which shares the next commit with what has just
    /// happened.
    virtual bool extends_commit() { return false; }
    /// Returns a step other than `proceed` to take precedence over all messages.
    virtual Step next_step(bool /*is_committing*/) { return Step::proceed; }
    /// Returns true to offer an atomic turn, which is committed as a whole or not at all.
    virtual bool has_turn() const { return false; }
    /// Returns true if the first message must stay in the mailbox. The part wakes the cell later.
    virtual bool hold_messages() { return false; }

    // -- Turns and requests
    /// Follows `extends_commit`, `has_turn` or the step `begin_turn`; see `Activation::begin_turn`.
    virtual Behaviour begin_turn() { return {}; }
    /// Called after the handler of each message, before its commit.
    virtual void on_message_end() {}
    /// Moves the content out of a request of the part's kind, and returns true. If `may_stay`, it
    /// may return false instead, and take the request from the mailbox in `before_commit`.
    virtual bool accept(Envelope& /*request*/, bool /*may_stay*/) { return false; }
    /// Returns true if requests must stay in the mailbox until the offered turns have run.
    virtual bool defers_requests() const { return false; }
    /// These two return true if the part has taken what the next commit removes from an outbox or
    /// acknowledges. They are called between two handlers; see delivery/durable_call.hpp.
    virtual bool accept_reply(std::int64_t /*call*/, TurnOutcome const&) { return false; }
    virtual bool accept_notice(StoredMessage const&) { return false; }
    /// Returns true if an ask with this message must fail with `MailboxFull`.
    virtual bool refuses(Envelope& /*message*/, ReplySlot const& /*request*/) const
    {
        return false;
    }

    // -- Commits
    /// Called whenever the grain looks for changes. The commit has no row if that is unchanged.
    virtual void add_to_commit(Commit&) {}

    // -- What the part needs from the activation
    /// Returns true if a request has been accepted, and has no reply yet.
    virtual bool has_requests() const { return false; }
    /// Returns true while the grain does not count as idle.
    virtual bool keeps_active() const { return false; }
    /// Returns true while a migration or a deactivation must wait. The part wakes the cell later.
    virtual bool prevents_leaving() const { return false; }
    /// Returns true if the part has work that runs the grain's code, and so needs its hooks first.
    virtual bool needs_code() const { return false; }
    /// Returns true if the part would lose something if the grain hibernated or released its cell.
    virtual bool needs_cell() const { return false; }
    /// Returns true while the part lets the row stay overdue on purpose.
    virtual bool is_backing_off() const { return false; }
};

using GrainParts = RankedList<GrainPart>;

} // namespace janus::detail
