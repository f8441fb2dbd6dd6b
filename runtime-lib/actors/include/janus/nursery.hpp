#pragma once
// Nursery, a block that waits for all the tasks spawned in it (structured concurrency).

#include <coroutine>
#include <cstdint>
#include <memory>
#include <source_location>
#include <utility>

#include <janus/context.hpp>
#include <janus/detail/message/suspend.hpp>
#include <janus/detail/task/nursery_result.hpp>
#include <janus/detail/task/spawned_task.hpp>
#include <janus/detail/task/task_record.hpp>
#include <janus/string.hpp>
#include <janus/values/language/scope_exit.hpp>

namespace janus {

/// The awaitable that `Nursery::close` returns.
class [[nodiscard]] Closing : detail::Waiter {
public:
    /// Used by `Nursery::close`.
    Closing(std::shared_ptr<detail::TaskGroup> group, BlockExit& exit);
    Closing(Closing const&) = delete;
    Closing& operator=(Closing const&) = delete;

    /// Cancels the tasks if the block was left early. Returns true if all tasks have ended.
    bool await_ready() noexcept;
    /// Suspends the block until its last task has ended.
    void await_suspend(std::coroutine_handle<> caller) noexcept;
    /// Returns how the nursery ended. If the nursery's own failure or cancellation interrupted the
    /// block, that interruption is cleared from the `BlockExit`.
    NurseryOutcome await_resume();

private:
    static bool poll_tasks(Waiter const& waiter) noexcept;

    std::shared_ptr<detail::TaskGroup> group_;
    BlockExit& exit_;
};

/// Runs tasks within a block that ends only when all of them have ended, like a nursery in Trio.
///
/// The first task that fails cancels the other tasks and the block, and the nursery then fails with
/// that error. Copies refer to the same nursery. Any task may spawn into it or cancel it, but only
/// the block that opened it may close it.
class Nursery {
public:
    /// Creates an empty handle, which must be assigned a nursery before it is used.
    Nursery() = default;
    /// Used by `open_nursery`.
    explicit Nursery(std::shared_ptr<detail::TaskGroup> group) : group_(std::move(group)) {}

    /// Runs `function` as a new task and returns its `SpawnedTask`. Panics if the nursery is
    /// closed.
    template <class F>
    auto spawn(F function, std::source_location where = std::source_location::current()) const
    {
        return detail::spawn_in_group(std::move(function), group_, /*shares=*/false, where);
    }
    /// Spawns a task that shares variables or actor state with its spawner. Both run on one strand,
    /// so they never run at the same time.
    template <class F>
    auto spawn_sharing(F function,
                       std::source_location where = std::source_location::current()) const
    {
        return detail::spawn_in_group(std::move(function), group_, /*shares=*/true, where);
    }
    /// Cancels the block and all its tasks. Each notices the cancellation at its next wait.
    void cancel() const noexcept;
    /// Returns whether the nursery was cancelled, either explicitly or because a task failed.
    bool is_cancelled() const noexcept;
    /// Returns an awaitable that waits for all tasks and yields the `NurseryOutcome`. If `exit`
    /// shows that the block was left early, the tasks are cancelled first.
    Closing close(BlockExit& exit) const { return Closing(group_, exit); }
    /// Returns the string "Nursery".
    String to_text() const { return String("Nursery"); }
    /// Returns whether both handles refer to the same nursery.
    friend bool operator==(Nursery const&, Nursery const&) = default;

private:
    std::shared_ptr<detail::TaskGroup> group_;
};

/// Opens a nursery in the calling actor, task or `main`. At most `limit` tasks run at a time, and 0
/// means no limit.
Nursery open_nursery(std::int64_t limit = 0);
/// Opens a nursery that is also cancelled with `context`, and at the deadline of `context`.
Nursery open_nursery(std::int64_t limit, Context const& context);

} // namespace janus
