// Tasks and nurseries in four parts: the log of failures that are never awaited, the group that
// tracks running tasks, the start and end of one task, and the public Nursery on top of a group.

#include "task/tasks.hpp"

#include <algorithm>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/nursery.hpp>
#include <janus/spawn.hpp>
#include <janus/values/language/deferred.hpp>
#include <janus/values/panic.hpp>

#include "actor/activation.hpp"
#include "actor/backtrace.hpp"
#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/lifecycle.hpp"
#include "actor/turn.hpp"
#include "message/call_chain.hpp"
#include "message/effect_buffer.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "message/timer.hpp"
#include "seams/thread_stack.hpp"
#include "task/until.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

// -- failures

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

// -- groups

namespace {

bool is_cancellation(std::exception_ptr const& failure) noexcept
try {
    std::rethrow_exception(failure);
} catch (Cancelled const&) {
    return true;
} catch (...) {
    return false;
}

} // namespace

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
        record.is_queued_ = true;
        next_to_start_ = next_to_start_ != nullptr ? next_to_start_ : &record;
        return false;
    }
    ++running_;
    return true;
}

void TaskGroup::unlink(TaskRecord& record) noexcept
{
    next_to_start_ = next_to_start_ != &record ? next_to_start_ : record.previous_;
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

void TaskGroup::start_next() noexcept
{
    while (next_to_start_ != nullptr && running_ < limit_) {
        TaskRecord& next = *std::exchange(next_to_start_, next_to_start_->previous_);
        if (std::exchange(next.is_queued_, false)) {
            ++running_;
            wake(*next.cell_.cell);
        }
    }
}

void TaskGroup::ended(TaskRecord& record) noexcept
{
    bool fails = false;
    {
        LockGuard guard(lock_);
        unlink(record);
        if (!record.is_queued_) {
            --running_;
        }
        if (kind_ == Kind::nursery && record.error_ != nullptr && !failed_) {
            fails = failed_ = true;
            failure_ = record.error_;
            panic_ = record.report_;
        } else if (panic_ != nullptr && record.report_ != nullptr) {
            record.report_->dismiss(); // the first panic stands for all panics of the nursery
        }
        start_next();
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
        for (; next_to_start_ != nullptr; next_to_start_ = next_to_start_->previous_) {
            if (next_to_start_->is_queued_) {
                unstarted.push_back(next_to_start_->cell_);
            }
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
        next_to_start_ = nullptr;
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
    bool const interrupted = exit.failed() && is_cancellation(exit.failure());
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

// -- tasks

namespace {

// How long the program has to await a task that has panicked, before the panic is logged. Without
// this delay, a panic that is awaited a moment later would be reported twice.
constexpr Duration time_to_await = seconds(1);

Behaviour log_unless_awaited(Cell& cell, std::weak_ptr<TaskFailure> failure)
{
    disarm(cell.cold_state->stop_limit);
    Countdown const pause(cell, time_to_await);
    ConditionWait pausing(cell, plain_wait, [&] { return pause.has_ended() || failure.expired(); });
    co_await pausing;
    if (std::shared_ptr<TaskFailure> const kept = failure.lock()) {
        kept->log();
    }
}

// Returns null if the task has merely passed on its cancellation.
std::shared_ptr<TaskFailure> make_task_failure(std::exception_ptr const& error,
                                               TaskFailure::Kind kind)
{
    FailureText described = describe_failure(error);
    if (described.error.name().view() == "Cancelled") {
        return nullptr;
    }
    return std::make_shared<TaskFailure>(current_cell(), std::move(described), kind);
}

// The body of a task's cell. Its destructor marks the task as done.
class TaskBody final : public Body {
public:
    TaskBody(Behaviour behaviour, std::shared_ptr<TaskRecord> record)
        : behaviour_(std::move(behaviour)), record_(std::move(record))
    {}
    TaskBody(TaskBody const&) = delete;
    TaskBody& operator=(TaskBody const&) = delete;
    // The frames are gone by now, however the task ended.
    ~TaskBody() override
    {
        if (record_ != nullptr) {
            record_->end();
        }
    }

    std::string_view name() const noexcept override { return "task"; }
    Behaviour run() override { return std::move(behaviour_); }

    // The cell of a task that has panicked outlives the task in order to log the panic. It releases
    // the record, so that dropping the last handle logs the panic at once.
    Behaviour on_stop(ExitReason const&) override
    {
        std::shared_ptr<TaskFailure> const failure = record_->loose_panic();
        if (failure == nullptr) {
            return {};
        }
        Cell& cell = current_cell();
        cell.cold_state->task.reset();
        std::exchange(record_, nullptr)->end();
        return log_unless_awaited(cell, failure);
    }

private:
    Behaviour behaviour_;
    std::shared_ptr<TaskRecord> record_;
};

// Links a task to its spawner in the call chain. The link counts as completed while the spawner is
// not waiting for the task.
class TaskLink final : public ReplySlot {
public:
    TaskLink(Cell& spawner, bool is_awaited) : ReplySlot(own_operations)
    {
        wait_with(*this, spawner);
        deadline = parent != nullptr ? parent->deadline : TimerWheel::never;
        state.store(is_awaited ? open : answered, std::memory_order_relaxed);
        // A loose task of a starting actor serves all future callers, and not only the first.
        if (parent != nullptr && parent->trace != nullptr &&
            (is_awaited || spawner.current_phase() != Phase::starting)) {
            trace = continue_trace(*parent);
        }
    }

private:
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<TaskLink*>(slot); }
    static constexpr ReplyOperations own_operations{nullptr, &destroy, /*is_request=*/false};
};

std::shared_ptr<TaskGroup> loose_group(Cell& cell)
{
    ColdState& cold_state = cold_state_of(cell);
    if (cold_state.loose_tasks == nullptr) {
        cold_state.loose_tasks = std::make_shared<TaskGroup>(cell, TaskGroup::Kind::loose, 0);
    }
    return std::static_pointer_cast<TaskGroup>(cold_state.loose_tasks);
}

// Returns null unless the spawner is a grain or one of its tasks.
std::shared_ptr<TaskEffects> effects_for_task(ColdState const& spawner)
{
    if (spawner.task_effects != nullptr) {
        return std::make_shared<TaskEffects>(spawner.task_effects.get());
    }
    if (spawner.grain != nullptr && spawner.grain->effects() != nullptr) {
        return std::make_shared<TaskEffects>(spawner.grain->task_effect_queue());
    }
    return nullptr;
}

// Copies the actor, call chain, strand and stop deadline of the spawner to the task's cell.
void inherit(Cell& cell, Cell& spawner, ReplySlot* link, bool shares)
{
    ColdState& cold_state = cold_state_of(cell);
    cold_state.acts_for = own_address();
    RequestShare(link).give_to(cell);
    if (spawner.cold_state != nullptr) {
        cold_state.task_effects = effects_for_task(*spawner.cold_state);
        cold_state.sql_transactions = spawner.cold_state->sql_transactions;
    }
    if (shares) {
        cold_state.strand = StrandRef(&own_strand(spawner));
    }
    if (spawner.cold_state != nullptr && spawner.cold_state->stop_grace != nullptr) {
        begin_stop_grace(cell, spawner.cold_state->stop_grace->limit);
    }
}

// Ends the task if the grain's atomic turn is undone. A task that shares variables with the grain
// is in its strand, so it is not running at that moment.
void end_if_undone(AtomicEffects& turn, std::shared_ptr<TaskRecord> const& record, Address task,
                   bool shares)
{
    auto const end_task = [record, task, shares] {
        if (!record->is_done()) {
            if (shares) {
                destroy_now(*task.cell);
            }
            request_kill(task);
        }
    };
    turn.at_end.hold_reply(*new AfterCommit([] {}, end_task));
}

// Schedules the task at the back of the queue, so that tasks start in the order of their spawning.
void run_soon(Cell& cell) noexcept
{
    Worker* const worker = current().worker;
    if (worker != nullptr && worker->scheduler == cell.runtime) {
        worker->push_back(cell);
    } else {
        cell.runtime->ready(cell);
    }
}

} // namespace

TaskRecord::~TaskRecord()
{
    if (link_ != nullptr) {
        drop_owner(*link_);
    }
}

void TaskRecord::cancel() noexcept
{
    cancelled_.store(true, std::memory_order_release);
    if (!is_done()) {
        // This is safe even if the task has just ended, because cells are never freed.
        wake(*cell_.cell);
    }
}

void TaskRecord::add_waiter(Cell& cell)
{
    if (link_ != nullptr && &cell == link_->waiter) {
        link_->state.store(ReplySlot::open);
        if (!is_done() && (cell_.cell->idleness.load() & may_be_paused) != 0) {
            wake(*cell_.cell); // its pause now holds up the spawner too
        }
    }
    LockGuard guard(lock_);
    waiters_.push_back(&cell);
}

void TaskRecord::fail(std::exception_ptr failure) noexcept
{
    failure_ = std::move(failure);
    try {
        std::rethrow_exception(failure_);
    } catch (Cancelled const&) {
        // Ending because of cancellation is not a failure.
    } catch (...) {
        error_ = failure_;
        report_ = make_task_failure(error_, TaskFailure::Kind::panic);
    }
}

void TaskRecord::fail_with(Error error, std::source_location where)
{
    error_ = std::make_exception_ptr(
        EscapedError(std::move(error), is_in_program(where) ? where : spawned_at));
    // A nursery passes the first error on, and a cancelled task's result is no longer wanted.
    if (!group_->is_nursery() && !is_cancelled()) {
        report_ = make_task_failure(error_, TaskFailure::Kind::returned_error);
    }
}

std::shared_ptr<TaskFailure> TaskRecord::loose_panic() const noexcept
{
    return report_ != nullptr && report_->is_panic() && !group_->is_nursery() ? report_ : nullptr;
}

void TaskRecord::rethrow() const
{
    if (report_ != nullptr) {
        report_->dismiss();
    }
    if (failure_ != nullptr) {
        group_->note_awaited(failure_);
        std::rethrow_exception(failure_);
    }
}

void TaskRecord::end() noexcept
{
    std::vector<Cell*> waiters;
    {
        LockGuard guard(lock_);
        if (is_done()) {
            return;
        }
        waiters.swap(waiters_);
        done_.store(true, std::memory_order_release);
    }
    for (Cell* const waiter : waiters) {
        wake(*waiter);
    }
    group_->ended(*this);
}

Address start_task(Behaviour behaviour, std::shared_ptr<TaskRecord> record,
                   std::shared_ptr<TaskGroup> group, bool shares)
{
    Cell& spawner = current_cell();
    if (group != nullptr && group->is_closed()) {
        panic("", "a task was spawned in a nursery that is closed");
    }
    record->group_ = group != nullptr ? std::move(group) : loose_group(spawner);
    record->part_of_ = record->group_.get();
    record->shares_ = shares;
    Cell& cell = open_cell(*spawner.runtime);
    cell.idleness.store(in_background, std::memory_order_relaxed);
    cell.owner.store(Owner::function, std::memory_order_relaxed);
    // A function such as `main` cannot be asked, so it needs a link only if it is part of a chain.
    if (spawner.request != 0 || spawner.current_owner() != Owner::function) {
        record->link_ = new TaskLink(spawner, record->group_->is_nursery());
    }
    inherit(cell, spawner, record->link_, shares);
    // A task in the nursery of another cell is a sibling of its spawner, and so is not nested.
    if (&record->group_->parent() == &spawner) {
        cold_state_of(cell).recursive_calls.continue_from(cold_state_of(spawner).recursive_calls);
    }
    Address const address = address_of(cell);
    record->cell_ = address;
    cold_state_of(cell).task = record;
    cell.body = new TaskBody(std::move(behaviour), record);
    if (EffectBuffer* const effects = current().effects;
        effects != nullptr && effects->atomic != nullptr && !record->group_->is_nursery()) {
        end_if_undone(*effects->atomic, record, address, shares);
    }
    if (SimulationObserver* const observer = cell.runtime->sim_observer()) [[unlikely]] {
        observer->spawns(record->group_->parent(), cell, /*is_actor=*/false);
    }
    // Other threads may start the task as soon as it is in the group.
    if (record->group_->enter(*record)) {
        run_soon(cell);
    }
    return address;
}

} // namespace janus::detail

namespace janus {

// -- nurseries

namespace {

// Cancels a group when a context is cancelled or expires, for as long as this object exists.
class Watch {
public:
    Watch(std::shared_ptr<detail::TaskGroup> const& group, Context const& context)
        : parent_(group->parent()), token_(context.token().child())
    {
        auto const cancel = [watched = std::weak_ptr(group)] {
            if (auto const alive = watched.lock()) {
                alive->cancel();
            }
        };
        if (Option<Timestamp> const deadline = token_.deadline(); deadline.is_some()) {
            Timestamp const now = Timestamp::from_microseconds(
                group->parent().runtime->clock().wall_nanoseconds() / 1'000);
            Duration const left = std::clamp(*deadline, now, now + detail::max_timer_delay) - now;
            alarm_.emplace(spawn_task([left, cancel]() -> Task<> {
                auto sleeping = sleep(left);
                co_await sleeping;
                cancel();
            }));
        }
        token_.on_cancel(Function<void()>([cancel, is_open = is_open_] {
            if (*is_open) {
                cancel();
            }
        }));
    }
    Watch(Watch const&) = delete;
    Watch& operator=(Watch const&) = delete;
    ~Watch()
    {
        if (alarm_) {
            alarm_->cancel();
        }
        // A token that is merely dropped leaves its callback to the context, which may live on.
        if (detail::current().cell == &parent_) {
            *is_open_ = false;
            token_.cancel();
        }
    }

private:
    detail::Cell const& parent_;
    std::shared_ptr<bool> const is_open_ = std::make_shared<bool>(true);
    CancelToken token_;
    std::optional<SpawnedTask<>> alarm_;
};

std::shared_ptr<detail::TaskGroup> open_group(std::int64_t limit)
{
    detail::Cell& cell = detail::current_cell();
    auto group = std::make_shared<detail::TaskGroup>(cell, detail::TaskGroup::Kind::nursery, limit);
    detail::ColdState& cold_state = detail::cold_state_of(cell);
    group->outer = cold_state.scopes;
    cold_state.scopes = group.get();
    return group;
}

} // namespace

Nursery open_nursery(std::int64_t limit)
{
    return Nursery(open_group(limit));
}

Nursery open_nursery(std::int64_t limit, Context const& context)
{
    std::shared_ptr<detail::TaskGroup> group = open_group(limit);
    group->watch = std::make_shared<Watch>(group, context);
    return Nursery(std::move(group));
}

void Nursery::cancel() const noexcept
{
    group_->cancel();
}

bool Nursery::is_cancelled() const noexcept
{
    return group_->is_cancelled();
}

Closing::Closing(std::shared_ptr<detail::TaskGroup> group, BlockExit& exit)
    : Waiter{.ready = &Closing::poll_tasks, .joins = true}, group_(std::move(group)), exit_(exit)
{}

bool Closing::await_ready() noexcept
{
    if (exit_.is_early()) {
        group_->cancel();
    }
    return group_->is_empty();
}

void Closing::await_suspend(std::coroutine_handle<> caller) noexcept
{
    detail::suspend(group_->parent(), caller, *this);
}

NurseryOutcome Closing::await_resume()
{
    return group_->close(exit_);
}

bool Closing::poll_tasks(Waiter const& waiter) noexcept
{
    detail::TaskGroup& group = *static_cast<Closing const&>(waiter).group_;
    // If the block's own task is cancelled, pass that on, but still wait for every task.
    if (!group.is_cancelled() && detail::must_cancel(group.parent())) {
        group.cancel();
    }
    return group.is_empty();
}

NurseryOutcome::NurseryOutcome(bool cancelled, std::exception_ptr failure)
    : failure_(std::move(failure))
{
    if (failure_ != nullptr) {
        try {
            std::rethrow_exception(failure_);
        } catch (EscapedError const& escaped) {
            where_ = escaped.where();
        } catch (...) {
            panicked_ = true; // a panic carries its own location
        }
        error_ = detail::describe_failure(failure_).error;
        result_.value = NurseryResult::child_failed{error_};
    } else if (cancelled) {
        result_.value = NurseryResult::cancelled{};
    }
}

} // namespace janus
