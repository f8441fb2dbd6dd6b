#pragma once
// The tasks of a grain may know values that the grain has not committed. They therefore pass their
// messages and replies to the grain, which releases them with its own after its next commit.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <vector>

#include "message/effect_buffer.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

enum class EarlierCommits : std::uint8_t { pending, stored, failed };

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
    /// Makes the tasks that start from now on count as tasks of the turn.
    void begin_atomic_turn();
    /// Works like `move_to`, but keeps the tasks that are older than the atomic turn apart.
    void split(EffectBuffer& of_turn, EffectBuffer& of_older_tasks);
    /// Drops what the tasks of the atomic turn have sent, and what they send from now on.
    void undo_atomic_turn(AskError const& reason);
    /// Drops all present and future effects. The first reason counts.
    void close(AskError const& reason);

    /// Releases the effects once the grain's commits so far are complete, or leaves them alone if
    /// one has failed. Any thread may call it.
    using AfterCommits = std::function<void(EffectBuffer&)>;
    /// Lets the tasks wait for the commits of a new queue.
    void follow_commits(AfterCommits after_commits);

private:
    friend class TaskEffects;

    struct AtomicTurn {
        bool is_undone = false;
    };

    std::size_t size() const { return of_turn_.size() + of_older_tasks_.size(); }
    void wake_paused();

    Cell& grain_;
    std::atomic<std::uint64_t> clock_{1};

    Lock lock_;
    std::shared_ptr<AtomicTurn> atomic_turn_ = std::make_shared<AtomicTurn>();
    EffectBuffer of_turn_; // from the tasks that have started since `begin_atomic_turn`
    EffectBuffer of_older_tasks_;
    std::vector<Cell*> paused_;
    std::optional<AskError> closed_with_;
    AfterCommits after_commits_; // empty before the first commit
};

/// One task's end of the queue. Only the turns of that task use it.
class TaskEffects {
public:
    /// For a task that the grain starts.
    explicit TaskEffects(std::shared_ptr<TaskEffectQueue> queue);
    /// For a task that another task starts.
    explicit TaskEffects(TaskEffects const* spawner);
    ~TaskEffects();

    /// Returns the buffer for `current().effects`, which passes each effect on at once.
    EffectBuffer& buffer() { return buffer_; }
    Cell const& grain() const { return queue_->grain_; }
    /// Moves the content of the buffer to the queue, and wakes the grain.
    void pass_on();
    /// Implements `EffectBuffer::held_for`.
    Level held_for(Address receiver);
    /// Returns true if the queue is full. The task's cell is then woken when it may continue.
    bool must_pause(Cell& task);
    /// These implement task/earlier_commits.hpp. Later commits do not prolong the wait.
    void mark_earlier_commits(Cell& task);
    EarlierCommits earlier_commits() const
    {
        return mark_ ? mark_->load() : EarlierCommits::stored;
    }

private:
    std::shared_ptr<TaskEffectQueue> const queue_;
    std::shared_ptr<TaskEffectQueue::AtomicTurn> const atomic_turn_;
    EffectBuffer buffer_;
    std::shared_ptr<std::atomic<EarlierCommits>> mark_;
};

} // namespace janus::detail
