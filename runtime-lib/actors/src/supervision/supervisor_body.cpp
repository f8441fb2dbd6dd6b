#include "supervision/supervisor_body.hpp"

#include <algorithm>
#include <set>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/mailbox.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "message/call_chain.hpp"
#include "message/runtime.hpp"
#include "supervision/root_supervisors.hpp"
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

} // namespace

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

} // namespace janus::detail
