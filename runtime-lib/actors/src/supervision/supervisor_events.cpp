// How a supervisor updates its child records for each event and command.

#include <algorithm>

#include <fmt/format.h>

#include <janus/detail/message/actor_traits.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/signals.hpp"
#include "message/observation/log.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "supervision/restart_delay.hpp"
#include "supervision/root_supervisors.hpp"
#include "supervision/supervisor_body.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

Turn SupervisorBody::handle(std::unique_ptr<Signal> signal)
{
    using What = Signal::Kind;
    if (signal->to.generation != cell().generation.load(std::memory_order_relaxed)) {
        refuse_signal(*signal);
        return Turn::continues;
    }
    if (!begun_) {
        early_signals_.push_back(std::move(signal));
        return Turn::continues;
    }
    dirty_ = true;
    switch (signal->kind) {
    case What::started:
        if (ChildRecord* const child = find(signal->from)) {
            child_started(*child);
        }
        return Turn::continues;
    case What::start_paused:
    case What::start_resumed:
        reset_start_limit(*signal);
        return Turn::continues;
    case What::exited:
        if (ChildRecord* const child = find(signal->from)) {
            child_exited(*child, signal->reason);
        }
        return Turn::continues;
    case What::stop:
    case What::halt:
        trace(TraceEvent::Kind::stop_ordered, nullptr, &signal->reason);
        begin_stopping(signal->reason);
        return Turn::continues;
    case What::kill:
    case What::exit:
        if (signal->kind == What::exit && !signal->reason.is_abnormal()) {
            return Turn::continues;
        }
        trace(TraceEvent::Kind::supervisor_ended, nullptr, &signal->reason);
        kill_children();
        return end_incarnation(cell(), signal->reason);
    case What::notify_stop:
        for (auto const& [order, child] : children_) {
            announce_stop_of(child);
        }
        return Turn::continues;
    default:
        return handle_common_signal(cell(), std::move(signal));
    }
}

void SupervisorBody::announce_stop_of(ChildRecord const& child)
{
    announce_stop(child.address);
    announce_stop(child.grain);
}

// A supervisor that is itself starting waits for its child, so its own timeout must pause too.
void SupervisorBody::reset_start_limit(Signal const& signal)
{
    ChildRecord* const child = find(signal.from);
    if (child == nullptr || child->state != State::starting) {
        return;
    }
    bool const pauses = signal.kind == Signal::Kind::start_paused;
    limits_.set(*child, pauses ? ChildRecord::never : now() + child->spec.start_limit().millis());
    if (SimulationObserver* const sim_observer = cell().runtime->sim_observer()) {
        sim_observer->resets_start_limit(cell(), child->spec.id().view(), child->limit);
    }
    // The parent's timeout stays paused during a grain's hooks, which must not fail the parent.
    if (pauses || !child->is_grain()) {
        report_start_progress(signal.kind);
    }
}

void SupervisorBody::report_start_progress(Signal::Kind kind)
{
    if (initial_ && !is_root()) {
        post_signal_about(cell().cold_state->supervisor, kind, address_of(cell()));
    }
}

void SupervisorBody::child_started(ChildRecord& child)
{
    if (child.state != State::starting) {
        return;
    }
    child.state = State::running;
    // If a sibling has crashed meanwhile, another start is planned and the child stays in the
    // group.
    child.in_group = child.planned;
    limits_.set(child, ChildRecord::never);
    child.started = now();
    publish(child);
    trace(TraceEvent::Kind::child_started, &child);
    if (child.is_grain()) {
        report_start_progress(Signal::Kind::start_resumed);
    }
    std::exchange(child.start_waiter, {}).send(child.is_grain() ? child.grain : child.address);
}

void SupervisorBody::child_exited(ChildRecord& child, ExitReason const& reason)
{
    State const before = std::exchange(child.state, State::down);
    child.last_exit = reason;
    limits_.set(child, ChildRecord::never);
    if (child.started >= 0 && now() - child.started >= reset_after(backoff_, child.last_delay)) {
        child.row = 0;
    }
    trace(TraceEvent::Kind::child_ended, &child, &reason);
    bool const stays_down = child.spec.restart_policy() == Restart::temporary;
    if (child.stop_ordered) {
        child_is_gone(child, false);
    } else if (before == State::stopping && !stopping_ && stays_down) {
        child_is_gone(child, false);
    } else if (before == State::stopping || stopping_) {
        announce_restart(child);
        publish(child);
    } else if (initial_ &&
               (before == State::running || (child.is_grain() && !child.start_waiter))) {
        // A grain whose activation times out does not keep the supervisor from starting.
        if (std::exchange(child.in_group, false)) {
            report_start_progress(Signal::Kind::start_resumed);
        }
        early_exits_.push_back({child.order, reason});
        publish(child);
    } else {
        child_failed(child, reason, before == State::starting);
    }
}

void SupervisorBody::handle_early_exits()
{
    for (EarlyExit const& exit : std::exchange(early_exits_, {})) {
        auto const found = children_.find(exit.child);
        if (found != children_.end() && !found->second.ended && !stopping_) {
            child_failed(found->second, exit.reason, false);
            dirty_ = true;
        }
    }
}

void SupervisorBody::child_failed(ChildRecord& child, ExitReason const& reason, bool was_starting)
{
    if (was_starting && child.start_waiter) {
        child_is_gone(child, false); // a pool member whose first start fails is not restarted
        return;
    }
    if (initial_) {
        give_up("a child did not start", child);
        return;
    }
    Restart const policy = child.spec.restart_policy();
    bool const pledge = which(reason) == ExitReason::Case::pledge;
    // A child that has had to leave a draining node has neither finished its work nor failed.
    bool const was_drained = which(reason) == ExitReason::Case::migrated;
    bool const is_unfinished = was_starting || was_drained || reason.is_abnormal();
    bool const wanted =
        policy == Restart::permanent || (policy == Restart::transient && is_unfinished);
    if (!wanted && policy == Restart::transient && child.planned && child.in_group) {
        announce_restart(child); // the child is restarted with its group anyway
        publish(child);
        return;
    }
    if (!wanted || (pledge && !child.spec.restarts_on_pledge())) {
        child_is_gone(child, true);
        return;
    }
    // The supervisors of all nodes see the crashes of a grain, and would all give up together.
    bool const is_excused =
        child.is_grain() ||
        (is_caused_by_node_loss(reason) &&
         !node_losses_.record_exit(child.node_losses_at_start, milliseconds(now())));
    if (!was_drained && !is_excused && intensity_.failed(now())) {
        give_up("restart intensity exceeded", child);
        return;
    }
    plan_restart(child);
    if (!is_excused) {
        intensity_.delayed(now(), child.last_delay);
    }
}

// Retires a child permanently. Only a child that has ended `by_itself` can trigger auto-shutdown.
void SupervisorBody::child_is_gone(ChildRecord& child, bool by_itself)
{
    JANUS_ASSERT(!child.is_alive() && !child.ended); // its cell is discarded only once
    child.ended = true;
    child.planned = false;
    child.in_group = false;
    by_cell_.erase(child.address.cell);
    significant_children_ -= child.spec.is_significant() ? 1 : 0;
    if (child.is_member) {
        ended_members_.push_back(child.order);
    }
    discard(child);
    publish(child);
    std::exchange(child.start_waiter, {}).send(child.address);
    for (Reply<void>& waiter : std::exchange(child.stop_waiters, {})) {
        waiter.send();
    }
    if (!by_itself || !child.spec.is_significant() || auto_shutdown_ == AutoShutdown::never) {
        return;
    }
    if (significant_children_ == 0 || auto_shutdown_ == AutoShutdown::any_significant) {
        begin_stopping(ExitReason{ExitReason::shutdown{}});
    }
}

void SupervisorBody::plan_restart(ChildRecord& child)
{
    JANUS_ASSERT(!child.is_alive() && !child.ended && !stopping_);
    std::int64_t const time = now();
    ++child.row;
    // No limit ends the restarts of a grain, so they must slow down.
    bool const needs_default = child.is_grain() && backoff_.base().millis() <= 0;
    child.last_delay =
        restart_delay(needs_default ? Backoff() : backoff_, child.row, cell().runtime->random());
    bool const affected = child.in_group && child.planned;
    child.planned = true;
    child.due = time + child.last_delay;
    trace(TraceEvent::Kind::restart_planned, &child);
    if (affected) {
        group_due_ = std::max(group_due_, child.due);
    } else {
        child.in_group = false;
    }
    index(child);
    if (strategy_ != Strategy::one_for_one && !child.is_member &&
        !cell().runtime->should_inject(bugs::restarts_wrongly)) {
        plan_group(child);
    }
    announce_restart(child);
    publish(child);
    for (ChildOrder const order : group_) {
        announce_restart(children_.at(order));
    }
}

// Adds the siblings that the strategy restarts with `crashed` to the group. The group waits for the
// longest delay among its members.
void SupervisorBody::plan_group(ChildRecord const& crashed)
{
    group_due_ = !group_.empty() ? std::max(group_due_, crashed.due) : crashed.due;
    bool const all = strategy_ == Strategy::one_for_all;
    for (auto& [order, other] : children_) {
        if (!all && order < crashed.order) {
            continue;
        }
        if (other.is_dormant()) {
            other.ended = false;
            allocate_cell(other);
        }
        if (other.ended || other.stop_ordered) {
            continue;
        }
        if (other.planned && !other.in_group) {
            group_due_ = std::max(group_due_, other.due);
        }
        other.planned = true;
        other.in_group = true;
        publish(other);
        announce_stop_of(other);
    }
}

// An ask to a child that is down fails at once if the restart would come too late for it.
void SupervisorBody::announce_restart(ChildRecord const& child)
{
    if (child.planned && !child.is_alive()) {
        std::int64_t const due = child.in_group ? group_due_ : child.due;
        child.address.cell->restart_due.store(due, std::memory_order_relaxed);
    }
}

void SupervisorBody::give_up(std::string_view why, ChildRecord const& child)
{
    cell().runtime->log().write(
        LogLevel::error,
        fmt::format("supervisor {}: {}; the last child to fail was {}", shown_name(name_), why,
                    name_for_log(child.address, child.spec.factory()->name())));
    trace(TraceEvent::Kind::gave_up, nullptr, nullptr, why);
    crash_owner();
    begin_stopping(ExitReason{ExitReason::shutdown{}});
}

void SupervisorBody::crash_owner()
{
    if (is_root()) {
        cell().runtime->get<RootSupervisors>().crash_owner(address_of(cell()));
        std::exchange(start_waiter_, {}).fail(Error(String(supervisor_failed)));
    }
}

void SupervisorBody::begin_stopping(ExitReason reason)
{
    if (stopping_) {
        return;
    }
    stopping_ = true;
    dirty_ = true;
    exit_reason_ = std::move(reason);
    for (auto& [order, child] : children_) {
        child.planned = false;
        child.in_group = false;
        publish(child); // includes the child whose exit caused the stop
        announce_stop_of(child);
    }
}

void SupervisorBody::on_stop_command(Address whom, Reply<void> waiter)
{
    dirty_ = true;
    if (whom.cell != &cell()) {
        if (ChildRecord* const child = find(whom)) {
            stop_permanently(*child, std::move(waiter));
        } else {
            waiter.send();
        }
        return;
    }
    trace(TraceEvent::Kind::stop_ordered);
    stop_waiters_.push_back(std::move(waiter));
    begin_stopping(ExitReason{ExitReason::shutdown{}});
}

void SupervisorBody::on_stop_child_command(String const& id, Reply<void> waiter)
{
    dirty_ = true;
    std::optional<ChildOrder> const order = table_->order_of(id);
    if (!order || children_.at(*order).ended) {
        waiter.send();
        return;
    }
    stop_permanently(children_.at(*order), std::move(waiter));
}

void SupervisorBody::stop_permanently(ChildRecord& child, Reply<void> waiter)
{
    trace(TraceEvent::Kind::child_ordered, &child);
    child.stop_ordered = true;
    child.planned = false;
    child.in_group = false;
    child.stop_waiters.push_back(std::move(waiter));
    index(child);
    if (child.state == State::down) {
        child_is_gone(child, false);
    } else if (child.state != State::stopping) {
        stop(child);
    }
}

void SupervisorBody::on_start_child_command(String const& id,
                                            std::shared_ptr<Factory const> factory,
                                            Reply<Address> waiter)
{
    dirty_ = true;
    auto const pool = std::find_if(pools_.begin(), pools_.end(),
                                   [&](Pool const& known) { return known.spec.id() == id; });
    if (pool == pools_.end()) {
        waiter.fail(Error(String(no_such_child)));
        return;
    }
    if (stopping_) {
        waiter.send(Address{});
        return;
    }
    if (pool->spec.factory() != nullptr) {
        factory = pool->spec.factory()->for_member(std::move(factory));
    }
    String const member(fmt::format("{}#{}", id.view(), next_number_));
    ChildRecord& child =
        insert_child(pool->spec.for_member(member, std::move(factory)), pool->position);
    child.is_member = true;
    child.start_waiter = std::move(waiter);
    start(child);
}

} // namespace janus::detail
