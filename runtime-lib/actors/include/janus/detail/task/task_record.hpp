#pragma once
// TaskRecord is the state that a task shares with its waiters: whether and how it has ended, and
// which cells to wake. `run_task` is the coroutine that fills the record in. Any thread may use a
// record unless a member says otherwise.

#include <atomic>
#include <exception>
#include <memory>
#include <optional>
#include <source_location>
#include <type_traits>
#include <utility>
#include <vector>

#include <janus/detail/actor/cancellable.hpp>
#include <janus/detail/message/address.hpp>
#include <janus/detail/message/behaviour.hpp>
#include <janus/detail/message/cell.hpp>
#include <janus/detail/seams/lock.hpp>
#include <janus/error.hpp>
#include <janus/result.hpp>
#include <janus/task.hpp>
#include <janus/values/unit.hpp>

namespace janus::detail {

class TaskFailure;
class TaskGroup;

class TaskRecord : public Cancellable {
public:
    TaskRecord() = default;
    TaskRecord(TaskRecord const&) = delete;
    TaskRecord& operator=(TaskRecord const&) = delete;
    virtual ~TaskRecord();

    bool is_done() const noexcept { return done_.load(std::memory_order_acquire); }
    void cancel() noexcept;
    // Wakes the cell when the task ends. Check `is_done` again after this call.
    void add_waiter(Cell& cell);
    // Rethrows the exception of a task that has ended, if there is one. From then on the
    // caller is responsible for the failure of the task.
    void rethrow() const;

    // Records the task's exception. Call it only in the task's turn.
    void fail(std::exception_ptr failure) noexcept;
    // Records that the task returned the error of a `T ! E`. That fails the nursery, but a caller
    // that awaits the task gets it as a value.
    void fail_with(Error error, std::source_location where);
    // Called after the task's coroutine frames were destroyed.
    void end() noexcept;
    /// Returns the panic of a task outside any nursery, or null. Call it only in the task's turn.
    std::shared_ptr<TaskFailure> loose_panic() const noexcept;

    /// Where the program spawned the task. An error that the runtime made, such as that of an
    /// `ask`, is reported at this place.
    std::source_location spawned_at;

private:
    friend class TaskGroup;
    friend Address start_task(Behaviour behaviour, std::shared_ptr<TaskRecord> record,
                              std::shared_ptr<TaskGroup> group, bool shares);

    std::atomic<bool> done_{false};
    std::exception_ptr failure_;
    std::exception_ptr error_;            // what the nursery fails with
    std::shared_ptr<TaskFailure> report_; // logs `error_` unless the program receives it
    Address cell_;
    ReplySlot* link_ = nullptr; // links the task's requests to the spawner's call chain
    bool shares_ = false;
    bool is_queued_ = false; // it waits for the limit of its group, whose lock guards this flag
    std::shared_ptr<TaskGroup> group_;
    // The links of the group's task list, which the group's lock guards.
    TaskRecord* previous_ = nullptr;
    TaskRecord* next_ = nullptr;
    Lock lock_;
    std::vector<Cell*> waiters_;
};

// Adds the result of the task, which other threads may read once `is_done` is true.
template <class Value> struct TypedTaskRecord final : TaskRecord {
    std::optional<Value> value;

    void succeed(Value result)
    {
        if constexpr (ResultShape<Value>) {
            if (result.is_error()) {
                fail_with(Error(result.error()), result.where());
            }
        }
        value.emplace(std::move(result));
    }
};

/// `SpawnedTask<void>` and `SpawnedTask<Unit>` use the same records.
template <class T> using TaskRecordOf = TypedTaskRecord<UnitIfVoid<T>>;

// -- running a task

// The function of a task. Held by pointer, because a coroutine whose frame holds a lambda makes g++
// warn of a type without linkage.
template <class R> class Work {
public:
    Work() = default;
    Work(Work const&) = delete;
    Work& operator=(Work const&) = delete;
    virtual ~Work() = default;
    virtual R run() = 0;
};

template <class F> class WorkOf final : public Work<std::invoke_result_t<F&>> {
public:
    explicit WorkOf(F function) : function_(std::move(function)) {}
    std::invoke_result_t<F&> run() override { return function_(); }

private:
    F function_;
};

// Runs the function of a task, and stores its result or its exception in the record.
template <class T, class R>
Behaviour run_task(std::unique_ptr<Work<R>> work, std::shared_ptr<TaskRecordOf<T>> record)
{
    try {
        if constexpr (is_task<R>) {
            R task = work->run();
            if constexpr (std::is_void_v<T>) {
                co_await task;
                record->succeed(Unit{});
            } else {
                T value = co_await task;
                record->succeed(std::move(value));
            }
        } else if constexpr (std::is_void_v<T>) {
            work->run();
            record->succeed(Unit{});
        } else {
            record->succeed(work->run());
        }
    } catch (...) {
        record->fail(std::current_exception());
    }
    co_return;
}

// Runs the behaviour in a new cell. Without a group, the task belongs to the running cell.
Address start_task(Behaviour behaviour, std::shared_ptr<TaskRecord> record,
                   std::shared_ptr<TaskGroup> group, bool shares);

} // namespace janus::detail
