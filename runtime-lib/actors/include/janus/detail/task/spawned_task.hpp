#pragma once
// SpawnedTask<T> is a handle to a task that runs concurrently with its spawner; Janus calls it
// `Task[T]`. Awaiting `join()` yields the task's result or rethrows its exception, and may be
// repeated. Copies refer to the same task, and may be passed to other tasks and actors.

#include <coroutine>
#include <memory>
#include <source_location>
#include <utility>

#include <concepts>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/task/task_record.hpp>
#include <janus/string.hpp>
#include <janus/values/memory/deep_drop.hpp>

namespace janus {

/// The awaitable that `SpawnedTask::join` returns.
template <class T> class [[nodiscard]] Joining : detail::Waiter {
public:
    Joining(std::shared_ptr<detail::TaskRecordOf<T>> record, std::source_location where)
        : Waiter{.ready = &Joining::is_ready, .cancellable = true, .joins = true},
          record_(std::move(record)), where_(where)
    {}
    Joining(Joining const&) = delete;
    Joining& operator=(Joining const&) = delete;

    bool await_ready() const noexcept
    {
        return record_->is_done() && detail::may_continue(detail::current_cell());
    }
    void await_suspend(std::coroutine_handle<> caller)
    {
        detail::Cell& cell = detail::current_cell();
        record_->add_waiter(cell);
        detail::suspend(cell, caller, *this);
    }
    T await_resume() const
    {
        if (!record_->is_done()) {
            throw Cancelled(where_);
        }
        record_->rethrow();
        if constexpr (!std::is_void_v<T>) {
            return *record_->value;
        }
    }

private:
    static bool is_ready(Waiter const& waiter) noexcept
    {
        return static_cast<Joining const&>(waiter).record_->is_done();
    }

    std::shared_ptr<detail::TaskRecordOf<T>> record_;
    std::source_location where_;
};

/// Refers to a task that yields a `T`. Destroying the handle does not cancel the task.
template <class T = void> class SpawnedTask {
public:
    /// Creates an empty handle, which must be assigned a task before it is used.
    SpawnedTask() = default;
    /// A task whose function returns nothing serves as one that yields a `Unit`.
    template <std::same_as<void> Void>
        requires std::is_same_v<T, Unit>
    SpawnedTask(SpawnedTask<Void> other) : record_(std::move(other.record_))
    {}
    /// Used by the runtime.
    explicit SpawnedTask(std::shared_ptr<detail::TaskRecordOf<T>> record)
        : record_(std::move(record))
    {}

    /// Returns an awaitable that yields a copy of the result, or rethrows the task's exception. It
    /// throws `Cancelled` if the caller is cancelled first.
    Joining<T> join(std::source_location where = std::source_location::current()) const
    {
        return Joining<T>(record_, where);
    }
    /// Cancels the task, which notices that at its next wait.
    void cancel() const noexcept { record_->cancel(); }
    /// Returns whether the task has ended. Any thread may call it.
    bool is_done() const noexcept { return record_->is_done(); }
    String to_text() const { return String("Task"); }
    // A defaulted `==` would instantiate the record, but a `T` that holds this task is incomplete.
    friend bool operator==(SpawnedTask const& a, SpawnedTask const& b)
    {
        return a.record_.get() == b.record_.get();
    }

private:
    template <class> friend class SpawnedTask;

    detail::ChainedPtr<detail::TaskRecordOf<T>> record_;
};

namespace detail {

// Spawns a task in `group`, or outside any nursery if that is null. With `shares`, the task runs on
// its spawner's strand.
template <class F>
auto spawn_in_group(F function, std::shared_ptr<TaskGroup> group, bool shares,
                    std::source_location where)
{
    using R = std::invoke_result_t<F&>;
    using T = TaskValue<R>;
    auto record = std::make_shared<TaskRecordOf<T>>();
    record->spawned_at = where;
    std::unique_ptr<Work<R>> work = std::make_unique<WorkOf<F>>(std::move(function));
    start_task(run_task<T, R>(std::move(work), record), record, std::move(group), shares);
    return SpawnedTask<T>(std::move(record));
}

} // namespace detail

/// Spawns a task outside any nursery. The task ends no later than its spawner.
template <class F>
auto spawn_task(F function, std::source_location where = std::source_location::current())
{
    return detail::spawn_in_group(std::move(function), nullptr, /*shares=*/false, where);
}

/// Like `spawn_task`, for a function that shares variables or state with its spawner. Both run on
/// one strand, so they never run at the same time. In a grain, the task must end before its handler
/// does if it uses stored or session fields, which janusc proves.
template <class F>
auto spawn_sharing_task(F function, std::source_location where = std::source_location::current())
{
    return detail::spawn_in_group(std::move(function), nullptr, /*shares=*/true, where);
}

} // namespace janus
