#pragma once
// Committer decides when the state of one incarnation is stored (`@persist`), and holds the effects
// of its turns back until then. Only the grain's turns use it.

#include <cstdint>
#include <memory>
#include <variant>

#include <janus/detail/message/timer.hpp>

#include "commit/commit_queue.hpp"
#include "commit/expiry.hpp"
#include "commit/grain_part.hpp"
#include "commit/turn_rules.hpp"
#include "message/effect_buffer.hpp"

namespace janus::detail {

class GrainSession;
class OutgoingCheck;
class TaskEffectQueue;
class UndoCheck;

/// The states of the turn that the next `Committer::end_message` ends:
///
///          begin_turn          begin_atomic_turn          undo_turn
///     None ---------> Staged -----------------> Atomic ----------> Undone
///      ^                |                          |                  |
///      |  end_message   |                          | end_atomic_turn  |
///      +----------------+-------- Decided <--------+------------------+
///
/// `begin_turn` may also follow Staged or Decided. The new turn then shares their commit.
namespace turn_state {

/// Only hooks, tasks and the runtime's bookkeeping have run since the last `end_message`.
struct None {
    TurnCause cause = TurnCause::upkeep;
};
/// The turn cannot be undone, and may commit before it waits.
struct Staged {
    TurnCause cause;
    bool is_send; ///< The message is one-way, so a failed commit makes it a dead letter.
};
/// The turn may still be undone, so any attempt to store its changes panics.
struct Atomic {
    TurnCause cause;
};
/// The turn's changes and effects are gone. Its part now records the outcome.
struct Undone {
    TurnCause cause;
};
/// The atomic turn has been kept or undone, and the result waits for its commit.
struct Decided {
    TurnCause cause;
};

} // namespace turn_state

using TurnState = std::variant<turn_state::None, turn_state::Staged, turn_state::Atomic,
                               turn_state::Undone, turn_state::Decided>;

/// What a grain knows of its commits. Further turns may run in any of these states.
enum class CommitState : std::uint8_t {
    settled, ///< All commits are stored, and all their effects have left.
    /// The CommitQueue has commits. It may have finished them, which `collect` finds out.
    in_flight,
    /// Like `in_flight`, and a grain with tasks waits for the commits to continue in the middle of
    /// a turn. What the tasks change meanwhile is left for a later commit.
    awaited_with_tasks
};

class Committer {
public:
    /// All arguments must outlive the committer.
    Committer(GrainContext const& grain, GrainState& state, GrainParts const& parts);
    ~Committer();

    // -- A turn begins

    /// Reports that a turn begins which may change the state. `is_send` marks a one-way message.
    void begin_turn(TurnCause cause, bool is_send = false);
    /// Makes the turn that has just begun atomic.
    void begin_atomic_turn();
    /// Reports that the grain is about to take a message in the middle of another.
    void begin_interleaved();

    // -- The turn runs

    /// Returns the queue for the effects of the grain's tasks, which is made on first use.
    std::shared_ptr<TaskEffectQueue> const& task_effect_queue();
    /// Adds what the tasks have sent to `effects()`. Returns whether they have sent anything.
    bool take_task_effects();
    /// Implements `erase()`.
    void erase();
    /// Makes the next wait store the state, whatever `@persist` says.
    void request_save();
    /// Starts to store the state in the middle of a turn. Panics in `on_crash`.
    void save_now();
    /// Handles a wait in the middle of a message. The state is stored only if a save was requested,
    /// or if a held message must leave before the handler can continue, or for a task's effects. A
    /// wait that `is_independent` does not depend on the held messages, so they stay held if the
    /// state has changed.
    void settle_wait(bool is_independent);

    // -- The atomic turn, whose handler has returned, is stored together with other rows

    /// Adds the writes of other grains to the turn's commit, which then writes the row in any case.
    void add_guests(std::shared_ptr<std::vector<GuestWrite>> guests);
    /// Returns a complete write that would store the turn. The turn can still be undone.
    StoreWrite preview_write();
    /// Counts as committing until `write` has finished; see `CommitQueue::await`. No commit may be
    /// in flight.
    void await_write(PolledTask<CommitResult> write);
    /// Reports that the result of `preview_write` is stored. The turn must then be kept.
    void confirm_write(StoreWrite const& stored, Moment moment);

    // -- The turn ends

    /// Undoes the atomic turn, whose handler has returned. Held replies fail with `reason`.
    void undo_turn(AskError const& reason);
    /// Ends the atomic turn, whether it was kept or undone. The next `end_message` commits the
    /// result.
    void end_atomic_turn();
    /// Reports that a turn has ended which has only read the state.
    void note_read(TurnCause cause);
    /// Call it before the parts add their bookkeeping to the next commit.
    void begin_upkeep(Moment moment);
    /// Ends a message. Its changes are committed, and its effects are queued after that commit.
    void end_message(Moment moment);
    /// Forgets the queue once its commits are complete. Throws if a commit has failed permanently.
    void collect();

    // -- Outside of turns

    /// Reports that the state and the session have been decoded.
    void on_restore();
    /// Ends the hooks of an activation. Their effects leave at once if there is nothing to commit,
    /// and otherwise wait for the commit that precedes the first message.
    void end_activation();
    /// Stores `folded`, which is the grain's row as it was read, but without its change log. If the
    /// grain has written since, its next write is a snapshot instead. A recent log is left alone.
    /// The state in memory is not stored, so this may be called at any wait of a running grain.
    void remove_change_log(StoreRow folded);
    /// Drops all effects that are not yet part of a commit, and any that tasks make later.
    void close(AskError const& reason);

    bool is_handling_message() const { return cause() != TurnCause::upkeep; }
    bool is_atomic() const
    {
        return std::holds_alternative<turn_state::Atomic>(turn_) ||
               std::holds_alternative<turn_state::Undone>(turn_);
    }
    /// Returns true if a commit was in flight at the last `collect`, or has been started since.
    bool is_committing() const { return commit_state_ != CommitState::settled; }
    /// Works like `is_committing`, but asks the queue, which another thread may have completed
    /// meanwhile.
    bool has_unstored_turns() const noexcept;
    /// Returns true if every requested save is complete.
    bool is_saved() const { return !is_save_requested_ && !state_.is_erased() && !is_committing(); }
    /// Returns whether the running handler has already started a commit.
    bool has_committed_mid_turn() const { return has_committed_mid_turn_; }
    /// Returns true if changes may be waiting for the end of `@persist(.interval(…))`.
    bool awaits_interval() const { return interval_ != nullptr; }
    /// Returns true once the grain has begun to follow `GrainStorage::commits_every_turn`.
    bool commits_every_turn() const { return commits_every_turn_; }

    /// Returns null unless the grain `is_committing`.
    std::shared_ptr<CommitQueue> const& queue() const { return queue_; }
    /// Returns what the current turn has sent.
    EffectBuffer& effects() { return effects_; }
    /// Returns null unless the grain has session fields.
    GrainSession* session() const { return session_; }
    Expiry& expiry() { return expiry_; }
    /// Returns null unless values in the loaded state, session or entries have unknown fields.
    OutgoingCheck* outgoing_check() const { return outgoing_check_.get(); }
    OutgoingCheck& ensure_outgoing_check();

private:
    struct PooledTimer : Pooled, Timer {};
    // What a commit writes to the row. The changes for replicas are always included.
    enum class Save : std::uint8_t { erasure_only, all_changes };
    // What happens to the held effects at a wait in the middle of a message.
    enum class WaitAction : std::uint8_t { hold, release, commit_required, commit_all };

    TurnCause cause() const
    {
        return std::visit([](auto const& turn) { return turn.cause; }, turn_);
    }
    void assert_invariants() const;
    void note_values_seen();
    bool is_commit_forbidden(Moment moment);
    void show_queue_to_tasks();
    bool take_task_effects_at_wait();
    WaitAction prepare_wait(bool is_independent);
    void finish_message();
    Save take_due_save(Moment moment);
    void reset_turn(Moment moment);
    bool try_commit(Moment moment, Save save);
    Commit build_commit(Moment moment, Save save, StoreWrite const* stored = nullptr);
    void open_queue(Store* store);

    GrainContext const& grain_;
    GrainState& state_;
    GrainParts const& parts_;
    GrainSession* const session_;
    Expiry expiry_{grain_, state_};
    std::shared_ptr<TaskEffectQueue> tasks_; // null until the grain starts a task
    EffectBuffer effects_;
    std::unique_ptr<AtomicEffects> atomic_effects_; // null until the first atomic turn
    std::unique_ptr<UndoCheck> undo_check_;
    std::unique_ptr<OutgoingCheck> outgoing_check_;
    std::shared_ptr<CommitQueue> queue_;
    std::shared_ptr<std::vector<GuestWrite>> guests_; // of the next commit, or null
    // With `@persist(.interval(…))`, this exists from the first message or change after a save.
    std::unique_ptr<PooledTimer> interval_;
    TurnState turn_;
    CommitState commit_state_ = CommitState::settled;
    // These do not depend on the two states, because a hook can save too.
    bool is_save_requested_ = false;
    bool has_committed_mid_turn_ = false;
    bool commits_every_turn_ = false;
};

} // namespace janus::detail
