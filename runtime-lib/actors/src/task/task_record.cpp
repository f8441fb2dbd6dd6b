#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/detail/task/task_record.hpp>
#include <janus/spawn.hpp>
#include <janus/values/panic.hpp>

#include "actor/activation.hpp"
#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/condition_wait.hpp"
#include "actor/failure.hpp"
#include "actor/lifecycle.hpp"
#include "actor/turn.hpp"
#include "message/call_chain.hpp"
#include "message/effect_buffer.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "message/timer.hpp"
#include "task/task_failures.hpp"
#include "task/task_group.hpp"
#include "values/error_text.hpp"

namespace janus::detail {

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
            (is_awaited || spawner.phase.load(std::memory_order_relaxed) != Phase::starting)) {
            trace = continue_trace(*parent);
        }
    }

private:
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<TaskLink*>(slot); }
    static constexpr ReplyOperations own_operations{nullptr, &destroy, false};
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

// A task that shares variables with the grain is in its strand, so it is not running at that
// moment.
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
    if (spawner.request != 0 || spawner.owner.load(std::memory_order_relaxed) != Owner::function) {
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
        observer->spawns(record->group_->parent(), cell, false);
    }
    // Other threads may start the task as soon as it is in the group.
    if (record->group_->enter(*record)) {
        run_soon(cell);
    }
    return address;
}

} // namespace janus::detail
