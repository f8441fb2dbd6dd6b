#include "task/task_failures.hpp"

#include <utility>

#include <fmt/format.h>

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/values/deferred.hpp>

#include "actor/backtrace.hpp"
#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "seams/thread_stack.hpp"

namespace janus::detail {

TaskFailures::TaskFailures(Runtime& runtime) : runtime_(&runtime), warnings_(runtime.log()) {}

void TaskFailures::close()
{
    LockGuard const guard(lock_);
    for (Entry& entry : entries_) {
        report_as_lost(entry);
    }
    runtime_ = nullptr;
}

std::optional<FailureText> TaskFailures::first_lost_panic()
{
    LockGuard const guard(lock_);
    return first_lost_panic_;
}

void TaskFailures::log_once(Entry& entry)
{
    if (runtime_ == nullptr || entry.state != Entry::State::unreported) {
        return;
    }
    entry.state = Entry::State::logged;
    if (!entry.is_panic) {
        warnings_.write(runtime_->elapsed_milliseconds() / 1'000, entry.failure.text);
        return;
    }
    Log& log = runtime_->log();
    log.write(LogLevel::error, entry.failure.text);
    // An executor allows no other threads.
    if (!entry.failure.addresses.empty() && runtime_->executor() == nullptr &&
        log.shows_backtrace(entry.failure.text)) {
        write_backtrace_soon(log, "backtrace: " + entry.task_name, entry.failure.addresses);
    }
}

void TaskFailures::report_as_lost(Entry& entry)
{
    log_once(entry);
    bool const is_lost = std::exchange(entry.state, Entry::State::settled) == Entry::State::logged;
    if (is_lost && entry.is_panic && !first_lost_panic_) {
        first_lost_panic_ = entry.failure;
        if (SimulationObserver* const sim_observer = runtime_->sim_observer()) {
            sim_observer->contains_panic(entry.failure.text);
        }
    }
}

TaskFailure::TaskFailure(Cell& cell, FailureText failure, Kind kind)
    : all_(cell.runtime->get<TaskFailures>().shared_from_this())
{
    std::string name = own_name_for_log(cell);
    failure.text = fmt::format("not awaited: {}: {}", name, failure.text);
    // The fields of the error could hold another task, which must not be dropped under the lock.
    failure.error = Error(failure.error.name());
    LockGuard const guard(all_->lock_);
    entry_ = all_->entries_.insert(
        all_->entries_.end(),
        TaskFailures::Entry{std::move(name), std::move(failure), kind == Kind::panic});
}

TaskFailure::~TaskFailure()
{
    LockGuard const guard(all_->lock_);
    all_->report_as_lost(*entry_);
    all_->entries_.erase(entry_);
}

void TaskFailure::dismiss() noexcept
{
    LockGuard const guard(all_->lock_);
    entry_->state = TaskFailures::Entry::State::settled;
}

void TaskFailure::log()
{
    LockGuard const guard(all_->lock_);
    all_->log_once(*entry_);
}

// A cancelled task ends with `Cancelled`, so no `await` can ever receive the panic.
void report_failed_defer() noexcept
{
    Cell* const cell = current().cell;
    if (cell == nullptr || repeated_stack_overflows() > 1) {
        return;
    }
    if (must_cancel(*cell) && cell->cold_state->task != nullptr) {
        TaskFailure(*cell, describe_failure(std::current_exception()), TaskFailure::Kind::panic)
            .log();
    } else {
        report_failed_hook(*cell, "defer", std::current_exception());
    }
}

} // namespace janus::detail
