#pragma once
// A task is a coroutine with a cell of its own, and belongs to a TaskGroup. The source file also
// implements the start and the end of a task, and the nurseries.

#include <atomic>
#include <cstdint>
#include <exception>
#include <list>
#include <memory>
#include <optional>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/detail/task/nursery_result.hpp>
#include <janus/detail/task/task_record.hpp>
#include <janus/values/language/scope_exit.hpp>

#include "actor/cancellation.hpp"
#include "actor/failure.hpp"
#include "seams/limited_warnings.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

// -- failures
// The failure of a task is normally reported by the code that awaits the task. These classes log
// the failures that are never awaited. Any thread may use them.

/// The failures of one node's tasks that may still be awaited.
class TaskFailures : public std::enable_shared_from_this<TaskFailures> {
public:
    explicit TaskFailures(Runtime& runtime);

    /// Reports all failures that have not been awaited, and ignores later ones. Call it when the
    /// program ends, and before the runtime is destroyed.
    void close();
    /// Returns the first panic that was never awaited, which fails a test.
    std::optional<FailureText> first_lost_panic();

private:
    friend class TaskFailure;

    struct Entry {
        enum class State : std::uint8_t { unreported, logged, settled };

        std::string task_name;
        FailureText failure;
        bool is_panic;
        State state = State::unreported;
    };

    // The caller of these two functions holds the lock.
    void log_once(Entry& entry);
    void report_as_lost(Entry& entry);

    Lock lock_;
    Runtime* runtime_; // null after `close`
    LimitedWarnings warnings_;
    std::list<Entry> entries_;
    std::optional<FailureText> first_lost_panic_;
};

/// The failure of one task. Unless it is dismissed, it is logged exactly once, at the latest by the
/// destructor. It may outlive its node.
class TaskFailure {
public:
    enum class Kind : std::uint8_t {
        panic,         ///< The task has thrown what would crash an actor.
        returned_error ///< The task's result is an error, which is only worth a warning.
    };

    /// Records a failure of the task in `cell`. Call it in that task's turn.
    TaskFailure(Cell& cell, FailureText failure, Kind kind);
    ~TaskFailure();
    TaskFailure(TaskFailure const&) = delete;
    TaskFailure& operator=(TaskFailure const&) = delete;

    /// Records that the program has received the failure.
    void dismiss() noexcept;
    /// Logs the failure now, although the program may still await it.
    void log();
    /// Returns whether the kind is `panic`.
    bool is_panic() const noexcept { return entry_->is_panic; }

private:
    std::shared_ptr<TaskFailures> const all_;
    std::list<TaskFailures::Entry>::iterator entry_;
};

// -- groups

// TaskGroup implements a nursery. It tracks the running tasks, the tasks that wait to start, and
// the first failure. The tasks that a cell spawns outside any nursery also form a group, in which a
// failure affects only its own task. Any thread may use a member unless it says otherwise.
class TaskGroup final : public Scope {
public:
    enum class Kind : std::uint8_t { nursery, loose };

    // At most `limit` tasks run at a time, and 0 means no limit.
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
    // Removes a task that has ended. The first failure in a nursery cancels the group.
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
    void start_next() noexcept;

    Cell& parent_;
    Kind const kind_;
    std::int64_t const limit_;
    std::atomic<std::int64_t> pending_{0};

    Lock lock_;
    bool closed_ = false;
    std::int64_t running_ = 0;
    TaskRecord* first_ = nullptr;         // the newest task
    TaskRecord* next_to_start_ = nullptr; // no older task is queued
    bool failed_ = false;
    std::exception_ptr failure_;
    std::shared_ptr<TaskFailure> panic_; // set if `failure_` is a panic
    std::exception_ptr awaited_; // the last failure that the parent awaited; used only in its turn
};

} // namespace janus::detail
