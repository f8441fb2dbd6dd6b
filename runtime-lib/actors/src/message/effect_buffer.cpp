// Holds the effects of a grain's turn, and releases or drops them in order. RecentReceivers records
// where they went, and TaskEffectQueue merges those of the grain's tasks into them.

#include "message/effect_buffer.hpp"

#include <algorithm>

#include <janus/detail/message/cell.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/node_directory.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

void RecentReceivers::add(Address receiver)
{
    constexpr std::size_t max_held = 4'096; // a busy grain may never be without a pending commit
    if (held_.size() == max_held) {
        note_released();
    }
    if ((is_elsewhere(receiver) || receiver.is_grain()) &&
        (held_.empty() || held_.back() != receiver)) {
        held_.push_back(receiver);
    }
}

void RecentReceivers::note_released()
{
    for (Address const receiver : std::exchange(held_, {})) {
        auto const key = is_elsewhere(receiver) ? Key{runtime_.nodes->home_of(receiver), 0}
                                                : Key{0, receiver.generation};
        last_[key] = {receiver, runtime_.coarse_milliseconds()};
    }
    // Cleaning up only when the map has doubled, and is not tiny, takes amortised constant time.
    if (last_.size() > 2 * kept_ + 8) {
        forget_arrived();
    }
}

bool RecentReceivers::poll_arrival()
{
    note_released();
    forget_arrived();
    return last_.empty();
}

std::vector<Address> RecentReceivers::take()
{
    note_released();
    forget_arrived();
    std::vector<Address> receivers;
    for (auto const& [key, sent] : std::exchange(last_, {})) {
        receivers.push_back(sent.receiver);
    }
    return receivers;
}

void RecentReceivers::forget_arrived()
{
    std::erase_if(last_, [this](auto const& one) {
        return runtime_.coarse_milliseconds() - one.second.at > max_transit_ms;
    });
    kept_ = last_.size();
}

// -- the buffer

void EffectBuffer::add(Effect effect)
{
    if (clock != nullptr) [[unlikely]] {
        effect.number = clock->fetch_add(1, std::memory_order_relaxed);
    }
    effects_.push_back(effect);
    if (task != nullptr) [[unlikely]] {
        task->pass_on();
    }
}

bool EffectBuffer::is_overfull() const
{
    return effects_.size() > max_effects || bytes_ > max_bytes ||
           (atomic != nullptr && atomic->at_commit.size() + atomic->at_end.size() > max_effects);
}

void EffectBuffer::note_receiver(Address to, Envelope const& envelope)
{
    ReplySlot const* const slot = request_slot(envelope.slot);
    if (slot != nullptr && slot->operations->is_request) {
        last_ask = {slot, to};
    } else if (receivers != nullptr) {
        receivers->add(to);
    }
}

void EffectBuffer::hold_message(Address to, Envelope* envelope, bool is_admitted)
{
    note_receiver(to, *envelope);
    if (sampled_turn != nullptr) [[unlikely]] {
        sampled_turn->add_receiver(to);
    }
    bytes_ += envelope->weight * weight_unit;
    add(Effect{to, envelope, nullptr, is_admitted});
    if (is_overfull() && current().cell != nullptr) [[unlikely]] {
        // The next yield crashes the grain, which cannot be done from here.
        current().cell->iterations_left.store(0, std::memory_order_relaxed);
    }
}

Level EffectBuffer::held_for(Address receiver)
{
    if (task != nullptr) {
        return task->held_for(receiver);
    }
    if (effects_.empty()) {
        return 0;
    }
    if (!totals_) {
        totals_ = std::make_unique<Totals>();
    }
    // The references to one grain may name different cells.
    auto const total_of = [this](Address to) -> Level& {
        return totals_->by_receiver[{to.is_grain() ? nullptr : to.cell, to.generation}];
    };
    for (; totals_->counted < effects_.size(); ++totals_->counted) {
        if (Effect const& effect = effects_[totals_->counted]; effect.envelope != nullptr) {
            total_of(effect.to) += level_of(*effect.envelope);
        }
    }
    return total_of(receiver);
}

std::vector<EffectBuffer::Effect> EffectBuffer::take_all() noexcept
{
    totals_.reset();
    bytes_ = 0;
    return std::exchange(effects_, {});
}

// The stored reply can be replaced because it was never published.
static void fail_held_reply(ReplySlot& slot, AskError const& error) noexcept
{
    slot.state.store(ReplySlot::open, std::memory_order_release);
    slot.operations->fail(slot, error);
    drop_owner(slot);
}

void EffectBuffer::hold_slot(ReplySlot& slot, bool is_sending)
{
    slot.state.store(ReplySlot::held_back, std::memory_order_release);
    slot.owners.fetch_add(1, std::memory_order_relaxed);
    add(Effect{{}, nullptr, &slot, /*is_admitted=*/false, is_sending});
}

void EffectBuffer::replace_reply(ReplySlot& slot, AskError const& error)
{
    totals_.reset();
    std::erase_if(effects_, [&](Effect const& effect) { return effect.reply == &slot; });
    fail_held_reply(slot, error);
}

bool EffectBuffer::holds_message() const
{
    return std::any_of(effects_.begin(), effects_.end(), [](Effect const& effect) {
        return effect.envelope != nullptr || effect.is_sending;
    });
}

void EffectBuffer::append(EffectBuffer& other)
{
    other.totals_.reset();
    bytes_ += std::exchange(other.bytes_, 0);
    if (effects_.empty()) {
        return effects_.swap(other.effects_);
    }
    effects_.insert(effects_.end(), other.effects_.begin(), other.effects_.end());
    other.effects_.clear();
}

void EffectBuffer::merge(EffectBuffer& other)
{
    for (Effect const& effect : other.effects_) {
        if (effect.envelope != nullptr) {
            note_receiver(effect.to, *effect.envelope);
        }
    }
    // The effects from before the first task have no number, and stay in front.
    auto const unnumbered = std::ranges::count(effects_, std::uint64_t{0}, &Effect::number);
    append(other);
    totals_.reset();
    std::sort(effects_.begin() + unnumbered, effects_.end(),
              [](Effect const& a, Effect const& b) { return a.number < b.number; });
}

void EffectBuffer::release() noexcept
{
    WithoutCommit const at_once;
    for (Effect const& effect : take_all()) {
        if (effect.reply != nullptr) {
            publish_reply_now(*effect.reply);
            drop_owner(*effect.reply);
        } else if (effect.is_admitted) {
            post_admitted(effect.to, effect.envelope);
        } else {
            post(effect.to, effect.envelope);
        }
    }
}

void EffectBuffer::drop(AskError const& reason) noexcept
{
    WithoutCommit const at_once;
    for (Effect const& effect : take_all()) {
        if (effect.reply != nullptr) {
            fail_held_reply(*effect.reply, reason);
        } else {
            drop_silently(effect.envelope, reason);
        }
    }
}

// -- the effects of tasks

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

bool TaskEffects::pause_if_queue_is_full(Cell& task)
{
    constexpr std::size_t max_queued_task_effects =
        1'024; // bounds the queue while the store is slow
    LockGuard const guard(queue_->lock_);
    if (queue_->size() < max_queued_task_effects) {
        return false;
    }
    queue_->paused_.push_back(&task);
    return true;
}

} // namespace janus::detail
