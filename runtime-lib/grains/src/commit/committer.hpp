#pragma once
// Committer decides when the state of one incarnation is stored (`@persist`), and holds the effects
// of its turns back until then. Only the grain's turns use it.

#include <cstdint>
#include <memory>
#include <optional>
#include <string>

#include <janus/detail/message/timer.hpp>

#include "commit/commit_queue.hpp"
#include "commit/expiry.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_part.hpp"
#include "commit/grain_state.hpp"
#include "commit/turn_rules.hpp"
#include "message/effect_buffer.hpp"

namespace janus::detail {

class GrainContext;
class GrainState;

// UndoCheck verifies that an undone state encodes as it did before the turn. It covers the stored
// fields, the session fields and the hidden fields that are not bookkeeping. Only the grain's turns
// use it.
class UndoCheck {
public:
    /// Returns null unless this is a debug build, or the grain has a StateObserver.
    static std::unique_ptr<UndoCheck> make_if_wanted(GrainContext const& grain, GrainState& state);
    UndoCheck(GrainContext const& grain, GrainState& state) : grain_(grain), state_(state) {}

    void before_turn();
    /// Reports a difference to the StateObserver, and aborts the process if there is no observer.
    void after_undo() const;
    void after_turn() { before_.reset(); }

private:
    // Encoding a growing state before every turn would take quadratic time. A small state is always
    // checked, and a large one for as long as its budget lasts.
    static constexpr std::int64_t initial_budget_bytes = 4 << 20;
    static constexpr std::int64_t budget_bytes_per_turn = 1'024;

    std::string encode() const;

    GrainContext const& grain_;
    GrainState& state_;
    std::optional<std::string> before_; // nothing if the present turn is not checked
    std::int64_t budget_bytes_ = initial_budget_bytes;
};

class GrainSession;
class TaskEffectQueue;

class Committer {
public:
    Committer(GrainContext const& grain, GrainState& state, GrainParts const& parts);
    ~Committer();

    /// Returns null unless the grain has session fields.
    GrainSession* session() const { return session_; }
    Expiry& expiry() { return expiry_; }
    /// Returns what the current turn has sent.
    EffectBuffer& effects() { return effects_; }
    /// Returns the queue for the effects of the grain's tasks, which is made on first use.
    std::shared_ptr<TaskEffectQueue> const& task_effect_queue();
    /// Adds what the tasks have sent to `effects()`. Returns whether they have sent anything.
    bool take_task_effects();
    /// Undoes the atomic turn, whose handler has returned. Held replies fail with `reason`.
    void undo_turn(AskError const& reason);
    /// Implements `erase()`.
    void erase();
    /// Drops all effects that are not yet part of a commit, and any that tasks make later.
    void close(AskError const& reason);

    /// Makes the next wait store the state, whatever `@persist` says.
    void request_save();
    /// Starts to store the state in the middle of a turn. Panics in `on_crash`.
    void save_now();
    /// Stores `folded`, which is the grain's row as it was read, but without its change log. If the
    /// grain has written since, its next write is a snapshot instead. A recent log is left alone.
    /// The state in memory is not stored, so this may be called at any wait of a running grain.
    void remove_change_log(StoreRow folded);
    /// Between these two, any attempt to store the turn's changes panics.
    void begin_atomic_turn();
    void end_atomic_turn();
    bool is_atomic() const { return effects_.atomic != nullptr; }
    /// Returns true if every requested save is complete.
    bool is_saved() const { return !is_save_requested_ && !state_.is_erased() && !queue_; }

    /// Reports that a turn begins which may change the state. `is_send` marks a one-way message.
    void begin_turn(TurnCause cause, bool is_send = false);
    bool is_handling_message() const { return turn_.cause != TurnCause::upkeep; }
    /// Reports that a turn has ended which has only read the state.
    void note_read(TurnCause cause);
    /// Call it before the parts add their bookkeeping to the next commit.
    void begin_upkeep(Moment moment);
    /// Reports that the grain is about to take a message in the middle of another.
    void begin_interleaved() { is_waiting_with_tasks_ = false; }
    /// Ends a message. Its changes are committed, and its effects are queued after that commit.
    void end_message(Moment moment);
    /// Handles a wait in the middle of a message. The state is stored only if a save was requested,
    /// or if a held message must leave before the handler can continue, or for a task's effects.
    /// No message must leave for a wait that `is_independent`, so one that follows a change stays.
    void settle_wait(bool is_independent);

    /// Ends the hooks of an activation. Their effects leave at once if there is nothing to commit,
    /// and otherwise wait for the commit that precedes the first message.
    void end_activation();

    /// Forgets the queue once its commits are complete. Throws if a commit has failed permanently.
    void collect();
    /// Returns the queue, which is null unless a commit was in flight at the last `collect`.
    std::shared_ptr<CommitQueue> const& queue() const { return queue_; }
    bool has_unstored_turns() const noexcept;
    /// Returns true if changes may be waiting for the end of `@persist(.interval(…))`.
    bool awaits_interval() const { return interval_ != nullptr; }
    /// Returns whether the running handler has already started a commit.
    bool has_committed_mid_turn() const { return has_committed_mid_turn_; }
    /// Returns true once the grain has begun to follow `GrainStorage::commits_every_turn`.
    bool commits_every_turn() const { return commits_every_turn_; }

private:
    struct PooledTimer : Pooled, Timer {};
    // The turn that the next commit ends.
    struct OpenTurn {
        TurnCause cause = TurnCause::upkeep;
        bool is_send = false;
    };

    void note_values_seen();
    bool is_commit_forbidden(Moment moment);
    bool has_uncommitted_changes();
    bool take_task_effects_at_wait();
    void show_queue_to_tasks();
    bool take_due_save(Moment moment);
    bool commit(Moment moment, bool includes_changes);
    void begin_span(Commit& commit) const;
    void complete_row_write(StoreWrite& write);
    void schedule_cleanup(StoreWrite& write);

    GrainContext const& grain_;
    GrainState& state_;
    GrainParts const& parts_;
    GrainSession* const session_;
    Expiry expiry_{grain_, state_};
    std::shared_ptr<TaskEffectQueue> tasks_; // null until the grain starts a task
    EffectBuffer effects_;
    std::unique_ptr<AtomicEffects> atomic_effects_; // null until the first atomic turn
    std::unique_ptr<UndoCheck> undo_check_;
    std::shared_ptr<CommitQueue> queue_;
    // With `@persist(.interval(…))`, this exists from the first message or change after a save.
    std::unique_ptr<PooledTimer> interval_;
    OpenTurn turn_;
    bool commits_every_turn_ = false;
    bool is_save_requested_ = false;
    bool is_waiting_with_tasks_ = false; // for the commit at the end of a message
    bool has_committed_mid_turn_ = false;
};

} // namespace janus::detail
