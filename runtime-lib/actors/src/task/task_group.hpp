#pragma once
// A task is a coroutine with a cell of its own, and belongs to a TaskGroup. The source file also
// implements the start and the end of a task, and the nurseries.

#include <atomic>
#include <cstdint>
#include <deque>
#include <exception>
#include <memory>

#include <janus/detail/message/address.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/detail/task/nursery_result.hpp>
#include <janus/detail/task/task_record.hpp>
#include <janus/values/scope_exit.hpp>

#include "actor/cancellation.hpp"

namespace janus::detail {

// TaskGroup implements a nursery. It tracks the running tasks, the tasks that wait to start, and
// the first failure. The tasks that a cell spawns outside any nursery also form a group, in which a
// failure affects only its own task. Any thread may use a member unless it says otherwise.
class TaskGroup final : public Scope {
public:
    enum class Kind : std::uint8_t { nursery, loose };

    TaskGroup(Cell& parent, Kind kind, std::int64_t limit)
        : parent_(parent), kind_(kind), limit_(limit)
    {}

    Cell& parent() const noexcept { return parent_; }
    bool is_nursery() const noexcept { return kind_ == Kind::nursery; }
    void cancel() noexcept;
    bool is_closed() noexcept;
    // Adds a task. Returns false if the limit is reached, and wakes the task later when it may
    // start.
    bool enter(TaskRecord& record);
    void ended(TaskRecord& record) noexcept;
    bool is_empty() const noexcept { return pending_.load(std::memory_order_acquire) == 0; }

    // Records that awaiting a task has rethrown `failure`.
    void note_awaited(std::exception_ptr const& failure) noexcept;

    // Use the following members only in the parent's turn.
    void abandon() noexcept override;
    void notify_stop(std::int64_t limit) override;
    NurseryOutcome close(BlockExit& exit);
    std::shared_ptr<void> watch; // cancels the group with its context, until the group is closed

private:
    void unlink(TaskRecord& record) noexcept;
    TaskRecord* next_to_start() noexcept;

    Cell& parent_;
    Kind const kind_;
    std::int64_t const limit_;
    std::atomic<std::int64_t> pending_{0};

    Lock lock_;
    bool closed_ = false;
    std::int64_t running_ = 0;
    TaskRecord* first_ = nullptr;
    std::deque<TaskRecord*> waiting_;
    bool failed_ = false;
    std::exception_ptr failure_;
    std::shared_ptr<TaskFailure> panic_; // set if `failure_` is a panic
    std::exception_ptr awaited_; // the last failure that the parent awaited; used only in its turn
};

} // namespace janus::detail
