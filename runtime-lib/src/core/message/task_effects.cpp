#include "message/task_effects.hpp"

#include <utility>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/scheduler/current.hpp>

namespace janus::detail {

namespace {

// These bound the queue while the store is slow, and while an atomic turn waits.
constexpr std::size_t max_queued_task_effects = 1'024;
constexpr std::size_t max_deferred_task_effects = 1'000'000;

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
        has_message_of_turn_ = may_show_state_ = is_deferred_ = false;
        taken.append(dependent_);
        taken.append(independent_);
        wake_paused();
    }
    if (taken.empty()) {
        return false;
    }
    own.merge(taken);
    return true;
}

void TaskEffectQueue::begin_atomic_turn(std::function<bool()> has_changes)
{
    isolation_.emplace(grain_, std::move(has_changes));
    LockGuard const guard(lock_);
    atomic_turn_ = std::make_shared<AtomicTurn>();
    has_message_of_turn_ = may_show_state_ = false;
    independent_.append(dependent_);
}

void TaskEffectQueue::end_atomic_turn()
{
    isolation_.reset();
    LockGuard const guard(lock_);
    wake_paused();
}

bool TaskEffectQueue::take_older_changes()
{
    bool const has_changes = isolation_ && isolation_->take_older_changes();
    LockGuard const guard(lock_);
    wake_paused();
    return has_changes;
}

void TaskEffectQueue::note_interrupted_wait()
{
    if (isolation_) {
        isolation_->admit_turn(false);
    }
}

bool TaskEffectQueue::is_turn_isolated() const
{
    return !isolation_ || isolation_->writer() == TurnIsolation::Writer::turn;
}

bool TaskEffectQueue::try_defer()
{
    LockGuard const guard(lock_);
    is_deferred_ = !has_message_of_turn_ && size() < max_deferred_task_effects;
    wake_paused(); // the turn may be waiting for one of them
    return is_deferred_;
}

void TaskEffectQueue::set_state_frozen(bool is_frozen)
{
    LockGuard const guard(lock_);
    if (std::exchange(is_state_frozen_, is_frozen) && !is_frozen) {
        wake_paused();
    }
}

bool TaskEffectQueue::may_show_state()
{
    LockGuard const guard(lock_);
    return may_show_state_;
}

void TaskEffectQueue::drop_dependent(AskError const& reason)
{
    EffectBuffer dropped;
    {
        LockGuard const guard(lock_);
        dropped.append(dependent_);
        may_show_state_ = false;
        wake_paused();
    }
    dropped.drop(reason);
}

void TaskEffectQueue::undo_atomic_turn(AskError const& reason)
{
    {
        LockGuard const guard(lock_);
        std::exchange(atomic_turn_, std::make_shared<AtomicTurn>())->is_undone = true;
    }
    drop_dependent(reason);
}

void TaskEffectQueue::close(AskError const& reason)
{
    isolation_.reset();
    {
        LockGuard const guard(lock_);
        if (closed_with_) {
            return;
        }
        closed_with_ = reason;
        is_state_frozen_ = false;
        dependent_.append(independent_);
    }
    drop_dependent(reason);
}

void TaskEffectQueue::wake_paused()
{
    for (Cell* const task : std::exchange(paused_, {})) {
        wake(*task);
    }
}

TaskEffects::TaskEffects(std::shared_ptr<TaskEffectQueue> queue, bool shares)
    : queue_(std::move(queue)), atomic_turn_(queue_->atomic_turn_), sees_state_(shares)
{
    buffer_.clock = &queue_->clock_;
    buffer_.task = this;
}

TaskEffects::TaskEffects(TaskEffects const& spawner, bool shares)
    : queue_(spawner.queue_), atomic_turn_(spawner.atomic_turn_),
      sees_state_(shares && spawner.sees_state_)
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
            bool const is_first_of_turn = is_of_turn && buffer_.holds_message() &&
                                          !std::exchange(queue.has_message_of_turn_, true);
            bool const may_show_state = sees_changes_of_turn();
            (is_of_turn || may_show_state ? queue.dependent_ : queue.independent_).append(buffer_);
            queue.may_show_state_ |= may_show_state;
            must_wake =
                is_first_of_turn || queue.size() == 1 || queue.size() == max_deferred_task_effects;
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
    return queue_->dependent_.held_for(receiver) + queue_->independent_.held_for(receiver);
}

bool TaskEffects::sees_changes_of_turn() const
{
    auto const& isolation = queue_->isolation_;
    return sees_state_ && !(isolation && isolation->writer() == TurnIsolation::Writer::older_tasks);
}

bool TaskEffects::enter_isolation(bool can_pause)
{
    if (!sees_state_ || !queue_->isolation_) {
        return true;
    }
    return atomic_turn_ == queue_->atomic_turn_ ? queue_->isolation_->admit_turn(can_pause)
                                                : queue_->isolation_->admit_older_task(can_pause);
}

bool TaskEffects::must_pause(Cell& task)
{
    bool const is_admitted = enter_isolation(true); // may encode the state, so it holds no lock
    LockGuard const guard(queue_->lock_);
    bool const is_full = !queue_->is_deferred_ && queue_->size() >= max_queued_task_effects;
    if (is_admitted && !is_full && !(sees_state_ && queue_->is_state_frozen_)) {
        return false;
    }
    queue_->paused_.push_back(&task);
    return true;
}

} // namespace janus::detail
