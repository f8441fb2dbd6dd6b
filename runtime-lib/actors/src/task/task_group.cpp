#include "task/task_group.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <janus/detail/actor/cancellation.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/signal.hpp"
#include "task/task_failures.hpp"

namespace janus::detail {

bool TaskGroup::is_closed() noexcept
{
    LockGuard guard(lock_);
    return closed_;
}

bool TaskGroup::enter(TaskRecord& record)
{
    LockGuard guard(lock_);
    record.next_ = first_;
    if (first_ != nullptr) {
        first_->previous_ = &record;
    }
    first_ = &record;
    pending_.fetch_add(1, std::memory_order_relaxed);
    if (limit_ > 0 && running_ >= limit_ && !is_cancelled()) {
        record.cell_.cell->inbox.store(waiting, std::memory_order_release);
        waiting_.push_back(&record);
        return false;
    }
    ++running_;
    return true;
}

void TaskGroup::unlink(TaskRecord& record) noexcept
{
    if (record.previous_ != nullptr) {
        record.previous_->next_ = record.next_;
    } else {
        first_ = record.next_;
    }
    if (record.next_ != nullptr) {
        record.next_->previous_ = record.previous_;
    }
    record.previous_ = record.next_ = nullptr;
}

TaskRecord* TaskGroup::next_to_start() noexcept
{
    if (waiting_.empty() || running_ >= limit_) {
        return nullptr;
    }
    TaskRecord* const next = waiting_.front();
    waiting_.pop_front();
    ++running_;
    return next;
}

void TaskGroup::ended(TaskRecord& record) noexcept
{
    bool fails = false;
    {
        LockGuard guard(lock_);
        unlink(record);
        if (std::erase(waiting_, &record) == 0) {
            --running_;
        }
        if (kind_ == Kind::nursery && record.error_ != nullptr && !failed_) {
            fails = failed_ = true;
            failure_ = record.error_;
            panic_ = record.report_;
        } else if (panic_ != nullptr && record.report_ != nullptr) {
            record.report_->dismiss(); // the first panic stands for all panics of the nursery
        }
        if (TaskRecord* const next = next_to_start()) {
            wake(*next->cell_.cell);
        }
    }
    if (fails) {
        cancel();
    }
    // The parent may destroy the group as soon as it sees that the last task is gone.
    Cell& parent = parent_;
    if (pending_.fetch_sub(1, std::memory_order_acq_rel) == 1 || fails) {
        wake(parent);
    }
}

void TaskGroup::cancel() noexcept
{
    if (cancelled_.exchange(true, std::memory_order_acq_rel)) {
        return;
    }
    std::vector<Address> unstarted;
    {
        LockGuard guard(lock_);
        for (TaskRecord const* record = first_; record != nullptr; record = record->next_) {
            wake(*record->cell_.cell);
        }
        for (TaskRecord const* const record : std::exchange(waiting_, {})) {
            unstarted.push_back(record->cell_);
            ++running_;
        }
    }
    for (Address const task : unstarted) {
        request_kill(task);
    }
    wake(parent_);
}

void TaskGroup::abandon() noexcept
{
    cancelled_.store(true, std::memory_order_release);
    watch.reset();
    std::vector<std::pair<Address, bool>> tasks;
    {
        LockGuard guard(lock_);
        closed_ = true;
        waiting_.clear();
        for (TaskRecord const* record = first_; record != nullptr; record = record->next_) {
            tasks.emplace_back(record->cell_, record->shares_);
        }
    }
    for (auto const& [task, shares] : tasks) {
        // A task that shares variables with this cell is in its strand, so it is not running now.
        if (shares) {
            destroy_now(*task.cell);
        }
        request_kill(task);
    }
}

void TaskGroup::notify_stop(std::int64_t limit)
{
    LockGuard guard(lock_);
    for (TaskRecord const* record = first_; record != nullptr; record = record->next_) {
        post_stop_notice(record->cell_, limit);
    }
}

void TaskGroup::note_awaited(std::exception_ptr const& failure) noexcept
{
    if (&current_cell() == &parent_) {
        awaited_ = failure;
    }
}

NurseryOutcome TaskGroup::close(BlockExit& exit)
{
    {
        LockGuard guard(lock_);
        closed_ = true;
    }
    watch.reset();
    ColdState& cold_state = cold_state_of(parent_);
    cold_state.scopes = outer;
    bool const interrupted = [&] {
        if (!exit.failed()) {
            return false;
        }
        try {
            std::rethrow_exception(exit.failure());
        } catch (Cancelled const&) {
            return true;
        } catch (...) {
            return false;
        }
    }();
    // If the block failed by awaiting a failed task, the nursery reports that failure itself.
    bool const by_task = exit.failed() && exit.failure() == awaited_;
    awaited_ = nullptr;
    // If the code around the nursery was cancelled too, that cancellation propagates. Otherwise
    // this nursery interrupted the block, and its outcome replaces the block's exception.
    if (must_cancel(parent_)) {
        if (!exit.failed() || by_task) {
            exit.set_failure(std::make_exception_ptr(Cancelled(std::source_location())));
        }
    } else if ((interrupted && is_cancelled()) || (by_task && failure_ != nullptr)) {
        exit.set_failure(nullptr);
    }
    // If the block's own exception propagates, the program never sees the outcome.
    if (panic_ != nullptr && !exit.failed()) {
        panic_->dismiss();
    }
    return NurseryOutcome(is_cancelled(), std::move(failure_));
}

} // namespace janus::detail
