#include "message/task_effects.hpp"

#include <utility>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/after_commit.hpp"

namespace janus::detail {

namespace {

// This bounds the queue while the store is slow.
constexpr std::size_t max_queued_task_effects = 1'024;

} // namespace

TaskEffectQueue::TaskEffectQueue(Cell& grain, EffectBuffer& own) : grain_(grain)
{
    own.clock = &clock_;
}

bool TaskEffectQueue::empty()
{
    LockGuard const guard(lock_);
    return size() == 0;
}

bool TaskEffectQueue::move_to(EffectBuffer& own)
{
    EffectBuffer taken;
    {
        LockGuard const guard(lock_);
        taken.append(of_turn_);
        taken.append(of_older_tasks_);
        wake_paused();
    }
    if (taken.empty()) {
        return false;
    }
    own.merge(taken);
    return true;
}

void TaskEffectQueue::begin_atomic_turn()
{
    LockGuard const guard(lock_);
    atomic_turn_ = std::make_shared<AtomicTurn>();
    of_older_tasks_.append(of_turn_);
}

void TaskEffectQueue::split(EffectBuffer& of_turn, EffectBuffer& of_older_tasks)
{
    LockGuard const guard(lock_);
    of_turn.merge(of_turn_);
    of_older_tasks.merge(of_older_tasks_);
    wake_paused();
}

void TaskEffectQueue::undo_atomic_turn(AskError const& reason)
{
    EffectBuffer dropped;
    {
        LockGuard const guard(lock_);
        std::exchange(atomic_turn_, std::make_shared<AtomicTurn>())->is_undone = true;
        dropped.append(of_turn_);
        wake_paused();
    }
    dropped.drop(reason);
}

void TaskEffectQueue::close(AskError const& reason)
{
    EffectBuffer dropped;
    {
        LockGuard const guard(lock_);
        closed_with_ = closed_with_.value_or(reason);
        dropped.append(of_turn_);
        dropped.append(of_older_tasks_);
        wake_paused();
    }
    dropped.drop(reason);
}

void TaskEffectQueue::follow_commits(AfterCommits after_commits)
{
    LockGuard const guard(lock_);
    after_commits_.swap(after_commits);
}

void TaskEffectQueue::wake_paused()
{
    for (Cell* const task : std::exchange(paused_, {})) {
        wake(*task);
    }
}

TaskEffects::TaskEffects(std::shared_ptr<TaskEffectQueue> queue)
    : queue_(std::move(queue)), atomic_turn_(queue_->atomic_turn_)
{
    buffer_.clock = &queue_->clock_;
    buffer_.task = this;
}

TaskEffects::TaskEffects(TaskEffects const* spawner)
    : queue_(spawner->queue_), atomic_turn_(spawner->atomic_turn_)
{
    buffer_.clock = &queue_->clock_;
    buffer_.task = this;
}

// A task's cell is disposed of in its last turn.
TaskEffects::~TaskEffects()
{
    if (current().effects == &buffer_) {
        current().effects = nullptr;
    }
}

void TaskEffects::pass_on()
{
    TaskEffectQueue& queue = *queue_;
    bool must_wake = false;
    std::optional<AskError> refusal;
    {
        LockGuard const guard(queue.lock_);
        refusal = atomic_turn_->is_undone ? AskError{AskError::Cancelled{}} : queue.closed_with_;
        if (!refusal) {
            bool const is_of_turn = atomic_turn_ == queue.atomic_turn_;
            (is_of_turn ? queue.of_turn_ : queue.of_older_tasks_).append(buffer_);
            must_wake = queue.size() == 1;
        }
    }
    if (must_wake) {
        wake(queue.grain_);
    } else if (refusal) {
        buffer_.drop(*refusal);
    }
}

Level TaskEffects::held_for(Address receiver)
{
    LockGuard const guard(queue_->lock_);
    return queue_->of_turn_.held_for(receiver) + queue_->of_older_tasks_.held_for(receiver);
}

void TaskEffects::mark_earlier_commits(Cell& task)
{
    TaskEffectQueue::AfterCommits after_commits;
    {
        LockGuard const guard(queue_->lock_);
        after_commits = queue_->after_commits_;
    }
    if (!after_commits) {
        return;
    }
    mark_ = std::make_shared<std::atomic<EarlierCommits>>(EarlierCommits::pending);
    auto const ending_as = [&](EarlierCommits outcome) {
        return [mark = mark_, &task, outcome] {
            *mark = outcome;
            wake(task); // This is safe even if the task has ended, because cells are never freed.
        };
    };
    EffectBuffer effects;
    effects.hold_reply(
        *new AfterCommit(ending_as(EarlierCommits::stored), ending_as(EarlierCommits::failed)));
    after_commits(effects);
}

bool TaskEffects::must_pause(Cell& task)
{
    LockGuard const guard(queue_->lock_);
    if (queue_->size() < max_queued_task_effects) {
        return false;
    }
    queue_->paused_.push_back(&task);
    return true;
}

} // namespace janus::detail
