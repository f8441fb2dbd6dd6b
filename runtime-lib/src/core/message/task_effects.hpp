#pragma once
// The tasks of a grain may know values that the grain has not committed. They therefore pass their
// messages and replies to the grain, which releases them with its own after its next commit.

#include <atomic>
#include <cstdint>
#include <memory>
#include <optional>
#include <vector>

#include "message/effect_buffer.hpp"
#include "message/turn_isolation.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// Carries effects from the tasks of one incarnation to their grain. Only the grain's turns call
/// the public members.
class TaskEffectQueue {
public:
    /// `own` is the grain's buffer. It must not be used after this queue is destroyed.
    TaskEffectQueue(Cell& grain, EffectBuffer& own);

    bool empty();
    /// Moves the effects to the grain's buffer, in the order in which the grain and its tasks made
    /// them. Returns whether there were any.
    bool move_to(EffectBuffer& own);
    /// Makes the tasks that start from now on count as tasks of the turn. The tasks in the grain's
    /// strand call `has_changes` until the turn ends; see TurnIsolation.
    void begin_atomic_turn(std::function<bool()> has_changes);
    void end_atomic_turn();
    /// See `TurnIsolation::take_older_changes`. The paused tasks try again afterwards.
    bool take_older_changes();
    /// Reports that the handler continues without a call of `take_older_changes`.
    void note_interrupted_wait();
    /// Returns false if an older task has seen the changes of the atomic turn, or added to them.
    bool is_turn_isolated() const;
    /// Leaves the effects here, because the atomic turn cannot commit yet. Returns false if the
    /// turn may be unable to end until they have left.
    bool try_defer();
    /// While this is set, the tasks that share the grain's variables pause at their next wait.
    void set_state_frozen(bool is_frozen);
    /// Returns whether a task that shares the grain's variables has made one of the effects.
    bool may_show_state();
    /// Drops the effects that may depend on the turn, because it has been undone.
    void drop_dependent(AskError const& reason);
    /// Does the same for the atomic turn, and also drops what its tasks send from now on.
    void undo_atomic_turn(AskError const& reason);
    /// Drops all present and future effects. The first reason counts.
    void close(AskError const& reason);

private:
    friend class TaskEffects;

    struct AtomicTurn {
        bool is_undone = false;
    };

    std::size_t size() const { return dependent_.size() + independent_.size(); }
    void wake_paused();

    Cell& grain_;
    std::atomic<std::uint64_t> clock_{1};
    std::optional<TurnIsolation> isolation_; // guarded by the grain's strand

    Lock lock_;
    std::shared_ptr<AtomicTurn> atomic_turn_ = std::make_shared<AtomicTurn>();
    EffectBuffer dependent_; // from tasks of the atomic turn, and tasks that share variables
    EffectBuffer independent_;
    std::vector<Cell*> paused_;
    std::optional<AskError> closed_with_;
    bool has_message_of_turn_ = false;
    bool may_show_state_ = false;
    bool is_deferred_ = false;
    bool is_state_frozen_ = false;
};

/// One task's end of the queue. Only the turns of that task use it.
class TaskEffects {
public:
    /// For a task that the grain starts. `shares` says whether it shares variables with its
    /// spawner.
    TaskEffects(std::shared_ptr<TaskEffectQueue> queue, bool shares);
    /// For a task that another task starts.
    TaskEffects(TaskEffects const& spawner, bool shares);
    ~TaskEffects();

    /// Returns the buffer for `current().effects`, which passes each effect on at once.
    EffectBuffer& buffer() { return buffer_; }
    Cell const& grain() const { return queue_->grain_; }
    /// Moves the content of the buffer to the queue, and wakes the grain.
    void pass_on();
    /// Implements `EffectBuffer::held_for`.
    Level held_for(Address receiver);
    /// Returns true if the queue is full, or if the task may not use the grain's variables now. The
    /// task's cell is then woken when it may continue.
    bool must_pause(Cell& task);
    /// Reports that the task runs without having asked `must_pause`.
    void note_running() { enter_isolation(false); }

private:
    bool enter_isolation(bool can_pause);
    bool sees_changes_of_turn() const;

    std::shared_ptr<TaskEffectQueue> const queue_;
    std::shared_ptr<TaskEffectQueue::AtomicTurn> const atomic_turn_;
    bool const sees_state_;
    EffectBuffer buffer_;
};

} // namespace janus::detail
