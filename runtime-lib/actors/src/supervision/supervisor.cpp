#include "supervision/supervisor.hpp"

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/mailbox.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "message/call_chain.hpp"
#include "message/observation/log.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

constexpr ActorKind supervisor_kind{"supervisor", MailboxLimits()};

// Constructs the child in its own turn.
class StartCall final : public Call {
public:
    // `inner` is the child's table if it is a supervisor, and otherwise null. `cause` is the
    // request that waits for the start, or null.
    StartCall(std::shared_ptr<Factory const> factory, std::shared_ptr<SupervisionTable> inner,
              ReplySlot* cause)
        : factory_(std::move(factory)), inner_(std::move(inner)), cause_(cause)
    {}

    void run(Cell& cell) override
    {
        reopen(cell);
        cause_.give_to(cell);
        try {
            cell.body = factory_->make(cell);
            if (inner_ != nullptr) {
                signal_body_of(cell)->as_supervisor()->use_table(inner_);
            }
        } catch (...) {
            cold_state_of(cell).construction_failure = std::current_exception();
        }
    }

private:
    std::shared_ptr<Factory const> factory_;
    std::shared_ptr<SupervisionTable> inner_;
    RequestShare cause_;
};

// Replaces the factory of a child whose arguments could not be evaluated, so that its start fails
// with that error.
class FailingFactory final : public Factory {
public:
    FailingFactory(std::exception_ptr failure, std::string_view name)
        : failure_(std::move(failure)), name_(name)
    {}
    Body* make(Cell&) const override { std::rethrow_exception(failure_); }
    std::string_view name() const noexcept override { return name_; }

private:
    std::exception_ptr failure_;
    std::string_view name_;
};

std::string_view lifecycle_name(ChildRecord const& child, bool restarting)
{
    switch (child.state) {
    case ChildRecord::State::starting:
        return "starting";
    case ChildRecord::State::running:
        return "running";
    case ChildRecord::State::stopping:
        return restarting ? "restarting" : "stopped";
    case ChildRecord::State::down:
        break;
    }
    if (restarting) {
        return "restarting";
    }
    bool const tombstone =
        child.ended && child.spec.restart_policy() == Restart::temporary && !child.stop_ordered;
    return tombstone ? "tombstone" : "stopped";
}

void set_membership(std::set<ChildOrder>& set, ChildOrder order, bool is_member)
{
    if (is_member) {
        set.insert(set.end(), order);
    } else {
        set.erase(order);
    }
}

void post_to(Address to, Signal::Kind kind, ExitReason reason, std::int64_t due = 0)
{
    auto signal = std::make_unique<Signal>(kind);
    signal->reason = std::move(reason);
    signal->due = due;
    post_signal(to, std::move(signal));
}

ChildRules rules_of(ChildSpec const& spec)
{
    Shutdown const shutdown = spec.shutdown_limit();
    return {.id = spec.id().to_std(),
            .restart = spec.restart_policy(),
            .significant = spec.is_significant(),
            .is_pool = spec.is_pool(),
            .restarts_on_pledge = spec.restarts_on_pledge(),
            .shutdown = shutdown.is_infinite() ? -1
                        : shutdown.is_brutal() ? 0
                                               : shutdown.time().millis(),
            .start_timeout = spec.start_limit().millis()};
}

} // namespace

// -- the start, and the bookkeeping

SupervisorBody::SupervisorBody(Cell& cell, std::unique_ptr<Supervisor> supervisor,
                               std::string_view name)
    : SignalBody(cell), supervisor_(std::move(supervisor)), name_(name)
{
    cell.kind.store(&supervisor_kind, std::memory_order_relaxed);
}

SupervisorBody::~SupervisorBody()
{
    if (pending_) {
        cell().runtime->end_pending();
    }
    if (is_root()) {
        cell().runtime->get<RootSupervisors>().remove(address_of(cell()));
    }
}

ChildRecord* SupervisorBody::find(Address address) noexcept
{
    auto const found = by_cell_.find(address.cell);
    return found != by_cell_.end() && found->second->address == address ? found->second : nullptr;
}

std::int64_t SupervisorBody::now() const noexcept
{
    return now_milliseconds(cell());
}

bool SupervisorBody::is_root() noexcept
{
    return cell().cold_state == nullptr || cell().cold_state->supervisor.cell == nullptr;
}

Turn SupervisorBody::begin()
{
    begun_ = true;
    for (std::unique_ptr<Signal>& signal : std::exchange(early_signals_, {})) {
        post_signal(address_of(cell()), std::move(signal));
    }
    strategy_ = supervisor_->strategy();
    backoff_ = supervisor_->backoff();
    auto_shutdown_ = supervisor_->auto_shutdown();
    Intensity const intensity = supervisor_->intensity();
    intensity_ = IntensityWindow(intensity);
    List<ChildSpec> const specs = supervisor_->children();
    std::size_t position = 0;
    for (ChildSpec const& spec : specs) {
        if (spec.is_pool()) {
            pools_.push_back({spec, position});
        } else {
            add_child(spec, position);
        }
        ++position;
    }
    for (auto& [order, child] : children_) {
        child.planned = true;
        child.in_group = true;
        index(child);
    }
    if (is_root()) {
        auto& roots = cell().runtime->get<RootSupervisors>();
        for (Address const predecessor : roots.predecessors(address_of(cell()))) {
            predecessors_.emplace_back(predecessor);
        }
    }
    dirty_ = true;
    trace(TraceEvent::Kind::supervisor_begins);
    if (SimulationObserver* const sim_observer = cell().runtime->sim_observer()) {
        show_rules(*sim_observer, intensity);
    }
    return Turn::continues;
}

ChildRecord& SupervisorBody::add_child(ChildSpec spec, std::size_t position)
{
    // Equal ids become "Worker", "Worker#2", …
    std::set<std::string> taken;
    for (auto const& [order, child] : children_) {
        taken.insert(child.spec.id().to_std());
    }
    std::string id = spec.id().to_std();
    for (int n = 2; taken.contains(id); ++n) {
        id = spec.id().to_std() + '#' + std::to_string(n);
    }
    return insert_child(spec.for_member(String(id), spec.factory()), position);
}

ChildRecord& SupervisorBody::insert_child(ChildSpec spec, std::size_t position)
{
    ChildOrder const order{position, next_number_++};
    ChildRecord& child =
        children_.try_emplace(children_.end(), order, std::move(spec), order)->second;
    allocate_cell(child);
    return child;
}

void SupervisorBody::allocate_cell(ChildRecord& child)
{
    Cell& opened = open_down_cell(*cell().runtime, address_of(cell()));
    cold_state_of(opened).crash_window = supervisor_->intensity().period.millis();
    if (child.spec.factory()->shares_variables()) {
        share_variables(opened);
    }
    child.address = address_of(opened);
    by_cell_.emplace(&opened, &child);
    significant_children_ += child.spec.is_significant() ? 1 : 0;
    publish(child);
    describe(child);
}

void SupervisorBody::describe(ChildRecord& child)
{
    Factory const& factory = *child.spec.factory();
    if (factory.supervises()) {
        child.inner = std::make_shared<SupervisionTable>();
    }
    SupervisionTable::Descriptor descriptor{factory.name(), factory.protocols(), child.inner, {}};
    try {
        descriptor.grain = child.grain = factory.represented_grain(*cell().runtime);
    } catch (Panic const&) {
        // The arguments are not a valid grain key. Starting the child will report that.
    }
    table_->describe(child.order, std::move(descriptor));
}

void SupervisorBody::index(ChildRecord& child)
{
    bool const must_stop = child.is_alive() && (stopping_ || (child.planned && child.in_group));
    set_membership(to_stop_, child.order, must_stop && child.state != State::stopping);
    set_membership(being_stopped_, child.order, must_stop && child.state == State::stopping);
    set_membership(group_, child.order, child.in_group);
    lone_restarts_.set(child, child.planned && !child.in_group ? child.due : ChildRecord::never);
}

void SupervisorBody::publish(ChildRecord& child)
{
    index(child);
    ChildStatus status;
    status.id = child.spec.id();
    if (child.is_alive()) {
        status.pid = Pid{child.address.number};
    }
    bool const restarting = child.planned && !initial_;
    status.lifecycle = String(lifecycle_name(child, restarting));
    status.last_exit = child.last_exit;
    status.restarts = child.restarts;
    table_->set(child.order, std::move(status), child.address);
}

// -- the steps that follow from the child records

bool SupervisorBody::has_work() noexcept
{
    return dirty_ || timer_.fired.load(std::memory_order_acquire) ||
           (!predecessors_.empty() && predecessors_.front().await_ready());
}

Turn SupervisorBody::work()
{
    dirty_ = false;
    predecessors_.remove_if([](Stopping const& stopping) { return stopping.await_ready(); });
    return advance();
}

Turn SupervisorBody::advance()
{
    std::int64_t const time = now();
    enforce_limits(time);
    if (stopping_) {
        if (!stop_some()) {
            return finish();
        }
    } else if (predecessors_.empty()) {
        for (ChildOrder const order : lone_restarts_.reached(time)) {
            start(children_.at(order));
        }
        if (!stop_some() && time >= group_due_ && !start_group()) {
            children_have_started();
        }
    }
    remove_ended_members();
    update_pending();
    arm_timer(time);
    return Turn::continues;
}

// Stops children in reverse start order, one position at a time, so that the members of a pool stop
// together. Returns true while one is still alive.
bool SupervisorBody::stop_some()
{
    while (!to_stop_.empty() && (being_stopped_.empty() || to_stop_.rbegin()->position >=
                                                               being_stopped_.rbegin()->position)) {
        stop(children_.at(*to_stop_.rbegin()));
    }
    return !being_stopped_.empty();
}

// Starts the group in start order, one child at a time. Returns true until all have started.
bool SupervisorBody::start_group()
{
    if (group_.empty()) {
        return false;
    }
    if (ChildRecord& first = children_.at(*group_.begin()); first.state != State::starting) {
        start(first);
    }
    return true;
}

// Returns the request that waits for this child to start. It may have asked to start a pool member,
// this supervisor, or one of its ancestors.
ReplySlot* SupervisorBody::cause_of(ChildRecord const& child) const noexcept
{
    if (ReplySlot* const waiter = child.start_waiter.reply_slot()) {
        return waiter;
    }
    ReplySlot* const waiter = initial_ ? start_waiter_.reply_slot() : nullptr;
    return waiter != nullptr ? waiter : request_slot(cell().request);
}

void SupervisorBody::start(ChildRecord& child)
{
    JANUS_ASSERT(!child.is_alive()); // a child never has two incarnations
    JANUS_ASSERT(!child.ended && !stopping_);
    std::shared_ptr<Factory const> factory = child.spec.factory();
    if (!initial_ && !child.is_member) {
        try {
            List<ChildSpec> const specs = supervisor_->children();
            factory = specs[static_cast<std::int64_t>(child.order.position)].factory();
        } catch (...) {
            factory = std::make_shared<FailingFactory>(std::current_exception(), factory->name());
        }
    }
    if (child.last_exit.is_some()) {
        ++child.restarts;
    }
    child.planned = false;
    child.state = State::starting;
    child.started = -1;
    child.node_losses_at_start = node_losses_.count();
    limits_.set(child, now() + child.spec.start_limit().millis());
    publish(child);
    trace(TraceEvent::Kind::child_starting, &child);
    auto signal = std::make_unique<Signal>(Signal::Kind::start);
    signal->work = std::make_shared<StartCall>(std::move(factory), child.inner, cause_of(child));
    post_signal(child.address, std::move(signal));
}

void SupervisorBody::stop(ChildRecord& child)
{
    JANUS_ASSERT(child.state == State::starting || child.state == State::running);
    Shutdown const limit = child.spec.shutdown_limit();
    child.state = State::stopping;
    publish(child);
    if (limit.is_brutal()) {
        limits_.set(child, ChildRecord::never);
        trace(TraceEvent::Kind::child_killed, &child);
        post_to(child.address, Signal::Kind::kill, ExitReason{ExitReason::killed{}});
        return;
    }
    limits_.set(child, limit.is_infinite() ? ChildRecord::never : now() + limit.time().millis());
    trace(TraceEvent::Kind::child_stopping, &child);
    post_to(child.address, Signal::Kind::halt, ExitReason{ExitReason::shutdown{}}, child.limit);
    post_stop_notice(child.grain, child.limit);
}

void SupervisorBody::enforce_limits(std::int64_t time)
{
    for (ChildOrder const order : limits_.reached(time)) {
        ChildRecord& child = children_.at(order);
        limits_.set(child, ChildRecord::never);
        if (child.state == State::stopping) {
            cell().runtime->warn(
                fmt::format("{}: the child '{}' has not stopped within its `shutdown` time, and is "
                            "killed",
                            name_, child.spec.id().view()));
        }
        trace(TraceEvent::Kind::child_killed, &child);
        post_to(child.address, Signal::Kind::kill, ExitReason{ExitReason::killed{}});
    }
}

void SupervisorBody::children_have_started()
{
    if (!std::exchange(initial_, false)) {
        return;
    }
    for (auto& [order, child] : children_) {
        publish(child);
    }
    trace(TraceEvent::Kind::supervisor_started);
    if (!is_root()) {
        auto signal = std::make_unique<Signal>(Signal::Kind::started);
        signal->from = address_of(cell());
        post_signal(cell().cold_state->supervisor, std::move(signal));
    }
    std::exchange(start_waiter_, {}).send();
    if (cell().request != 0) {
        complete_message(cell()); // the request that caused the start is no longer blocked
    }
    handle_early_exits();
}

// Ends the supervisor and destroys this object.
Turn SupervisorBody::finish()
{
    for (auto& [order, child] : children_) {
        JANUS_ASSERT(!child.is_alive()); // an orderly stop leaves no orphan
        if (!child.ended) {
            discard(child);
        }
        for (Reply<void>& waiter : child.stop_waiters) {
            waiter.send();
        }
    }
    std::vector<Reply<void>> waiters = std::move(stop_waiters_);
    waiters.push_back(std::move(start_waiter_));
    ExitReason const reason = exit_reason_;
    trace(TraceEvent::Kind::supervisor_ended, nullptr, &reason);
    Turn const outcome = end_incarnation(cell(), reason);
    for (Reply<void>& waiter : waiters) {
        waiter.send();
    }
    return outcome;
}

void SupervisorBody::discard(ChildRecord& child)
{
    // Closing the inbox makes the child appear dead at once, before it has handled the signal.
    child.address.cell->inbox.fetch_or(closed, std::memory_order_acq_rel);
    post_to(child.address, Signal::Kind::discard, ExitReason{ExitReason::shutdown{}});
}

void SupervisorBody::kill_children() noexcept
{
    for (auto place = children_.rbegin(); place != children_.rend(); ++place) {
        ChildRecord& child = place->second;
        if (child.ended) {
            continue;
        }
        post_to(child.address, Signal::Kind::kill, ExitReason{ExitReason::killed{}});
        discard(child);
        // The status is updated here, because this supervisor will not receive the child's exit.
        if (child.is_alive()) {
            child.state = State::down;
            child.last_exit = ExitReason{ExitReason::killed{}};
        }
        child.planned = false;
        publish(child);
    }
}

void SupervisorBody::remove_ended_members()
{
    for (ChildOrder const order : ended_members_) {
        table_->remove(order);
        children_.erase(order);
    }
    ended_members_.clear();
}

void SupervisorBody::update_pending()
{
    bool const pending = !group_.empty() || lone_restarts_.earliest() != ChildRecord::never;
    if (pending && !pending_) {
        cell().runtime->begin_pending();
    } else if (!pending && pending_) {
        cell().runtime->end_pending();
    }
    pending_ = pending;
}

void SupervisorBody::arm_timer(std::int64_t time)
{
    std::int64_t earliest = std::min(limits_.earliest(), lone_restarts_.earliest());
    if (!group_.empty() && group_due_ > time) {
        earliest = std::min(earliest, group_due_);
    }
    disarm(timer_);
    timer_.fired.store(false, std::memory_order_relaxed);
    if (earliest != ChildRecord::never) {
        arm(timer_, cell(), earliest);
    }
}

// -- events and commands, which only update the child records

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

// -- reports to the tracer and the simulator

void SupervisorBody::show_rules(SimulationObserver& sim_observer, Intensity intensity) const
{
    std::vector<ChildRules> children(children_.size() + pools_.size());
    for (auto const& [order, child] : children_) {
        children[order.position] = rules_of(child.spec);
    }
    for (Pool const& pool : pools_) {
        children[pool.position] = rules_of(pool.spec);
    }
    sim_observer.supervises(cell(),
                            {.strategy = strategy_,
                             .auto_shutdown = auto_shutdown_,
                             .max_restarts = intensity.max_restarts,
                             .period = intensity.period.millis(),
                             .base = backoff_.base().millis(),
                             .cap = backoff_.cap().millis(),
                             .jitter = backoff_.jitter(),
                             .reset_after = backoff_.reset_after().millis()},
                            std::move(children));
}

void SupervisorBody::trace(TraceEvent::Kind kind, ChildRecord const* child,
                           ExitReason const* reason, std::string_view text) const noexcept
{
    Tracer* const tracer = cell().runtime->tracer();
    SimulationObserver* const sim_observer = cell().runtime->sim_observer();
    if (tracer == nullptr && sim_observer == nullptr) {
        return;
    }
    TraceEvent event;
    event.kind = kind;
    event.elapsed = milliseconds(now());
    event.actor = pid_of(address_of(cell()));
    event.name = name_;
    event.reason = reason;
    event.text = text;
    if (child != nullptr) {
        event.child = pid_of(child->address);
        event.id = child->spec.id().view();
        event.restart_delay = milliseconds(child->last_delay);
        event.row = child->row;
    }
    if (tracer != nullptr) {
        tracer->event(event);
    }
    if (sim_observer != nullptr) {
        sim_observer->supervisor_event(cell(), event, child != nullptr && child->is_grain());
    }
}

} // namespace janus::detail
