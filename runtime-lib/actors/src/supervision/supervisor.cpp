// A supervisor: its records of the children, the state machine that starts, restarts and stops
// them, and the commands that other actors send to it.

#include <algorithm>
#include <list>
#include <map>
#include <set>
#include <unordered_map>

#include <fmt/format.h>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/timer.hpp>
#include <janus/mailbox.hpp>
#include <janus/supervisor.hpp>
#include <janus/tracing.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/pledge.hpp"
#include "actor/signals.hpp"
#include "message/call_chain.hpp"
#include "message/observation/log.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "supervision/restart_policy.hpp"
#include "supervision/supervision_tree.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// ChildRecord holds what a supervisor knows about one child. A pending restart is part of the
// record rather than a timer of its own, so that it cannot get lost. Times are in milliseconds of
// the runtime's clock.
struct ChildRecord {
    enum class State : std::uint8_t {
        down,     // no incarnation
        starting, // on_start has not returned
        running,
        stopping // has been asked to stop
    };
    static constexpr std::int64_t never = INT64_MAX;

    ChildRecord(ChildSpec how, ChildOrder rank) : spec(std::move(how)), order(rank) {}

    ChildSpec spec;
    ChildOrder const order;
    bool is_member = false;                  // the child belongs to a pool
    Address address;                         // the child's cell, which survives restarts
    Address grain;                           // the grain that the child represents, if any
    std::shared_ptr<SupervisionTable> inner; // the child's children, if it is a supervisor
    State state = State::down;

    bool planned = false;                 // a start is pending
    bool in_group = false;                // part of a group start, until the child has started
    bool ended = false;                   // the child will not be restarted
    bool stop_ordered = false;            // `stop_child` or `stop` was called for the child
    std::int64_t due = 0;                 // when the pending restart is due
    std::int64_t limit = never;           // the deadline for starting or stopping; set by Deadlines
    std::int64_t lone_restart_at = never; // `due`, unless a group restarts; set by Deadlines
    std::int64_t started = -1;            // when this incarnation finished starting, or -1
    std::int64_t row = 0;                 // counts consecutive restarts, for the backoff
    std::int64_t last_delay = 0;
    std::int64_t restarts = 0;
    std::uint64_t node_losses_at_start = 0; // see NodeLosses
    Option<ExitReason> last_exit;

    Reply<Address> start_waiter;
    std::vector<Reply<void>> stop_waiters;

    bool is_alive() const { return state != State::down; }
    bool is_grain() const { return grain.cell != nullptr; }
    // Returns true for a transient child that has ended normally. Only a restart of its group
    // starts it again.
    bool is_dormant() const
    {
        return ended && !stop_ordered && !is_member &&
               spec.restart_policy() == Restart::transient && last_exit.is_some() &&
               !last_exit->is_abnormal();
    }
};

// Orders children by one time in their records, so that a supervisor need not visit the others.
class Deadlines {
public:
    explicit Deadlines(std::int64_t ChildRecord::* field) : field_(field) {}

    // Changes the child's field. `never` removes the child.
    void set(ChildRecord& child, std::int64_t time)
    {
        entries_.erase({std::exchange(child.*field_, time), child.order});
        if (time != ChildRecord::never) {
            entries_.emplace(time, child.order);
        }
    }
    std::int64_t earliest() const
    {
        return entries_.empty() ? ChildRecord::never : entries_.begin()->first;
    }
    // Returns the children whose time has come, in start order.
    std::vector<ChildOrder> reached(std::int64_t now) const
    {
        std::vector<ChildOrder> found;
        for (auto next = entries_.begin(); next != entries_.end() && next->first <= now; ++next) {
            found.push_back(next->second);
        }
        std::ranges::sort(found);
        return found;
    }

private:
    std::int64_t ChildRecord::* field_;
    std::set<std::pair<std::int64_t, ChildOrder>> entries_;
};

namespace {

constexpr ActorKind supervisor_kind{"supervisor", MailboxLimits()};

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

// SupervisorBody is the state machine that runs in a supervisor's cell. Events, such as a child's
// start or exit, a timer or a command, only update the child records. `work` then takes the next
// step. Children that restart together form a group, and there is at most one group at a time.
// No event of one child visits all the others, because a pool may have millions of members.
class SupervisorBody final : public SignalBody {
public:
    SupervisorBody(Cell& cell, std::unique_ptr<Supervisor> supervisor, std::string_view name)
        : SignalBody(cell), supervisor_(std::move(supervisor)), name_(name)
    {
        cell.kind.store(&supervisor_kind, std::memory_order_relaxed);
    }

    ~SupervisorBody() override
    {
        if (pending_) {
            cell().runtime->end_pending();
        }
        if (is_root()) {
            cell().runtime->get<RootSupervisors>().remove(address_of(cell()));
        }
    }

    std::string_view name() const noexcept override { return name_; }
    SupervisorBody* as_supervisor() noexcept override { return this; }

    Turn begin() override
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
        for (std::size_t position = 0; ChildSpec const& spec : specs) {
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

    Turn handle(std::unique_ptr<Signal> signal) override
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
            break;
        case What::start_paused:
        case What::start_resumed:
            reset_start_limit(*signal);
            break;
        case What::exited:
            if (ChildRecord* const child = find(signal->from)) {
                child_exited(*child, signal->reason);
            }
            break;
        case What::stop:
        case What::halt:
            trace(TraceEvent::Kind::stop_ordered, nullptr, &signal->reason);
            begin_stopping(signal->reason);
            break;
        case What::kill:
        case What::exit:
            if (signal->kind == What::exit && !signal->reason.is_abnormal()) {
                break;
            }
            trace(TraceEvent::Kind::supervisor_ended, nullptr, &signal->reason);
            kill_children();
            return end_incarnation(cell(), signal->reason);
        case What::notify_stop:
            for (auto const& [order, child] : children_) {
                announce_stop_of(child);
            }
            break;
        default:
            return handle_common_signal(cell(), std::move(signal));
        }
        return Turn::continues;
    }

    bool has_work() noexcept override
    {
        return dirty_ || timer_.fired.load(std::memory_order_acquire) ||
               (!predecessors_.empty() && predecessors_.front().await_ready());
    }

    Turn work() override
    {
        dirty_ = false;
        predecessors_.remove_if([](Stopping const& stopping) { return stopping.await_ready(); });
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
            // A group starts once its members have stopped and its delay is over.
            if (!stop_some() && time >= group_due_ && !start_group()) {
                children_have_started();
            }
        }
        for (ChildOrder const order : ended_members_) {
            table_->remove(order);
            children_.erase(order);
        }
        ended_members_.clear();
        // A planned restart keeps the node from counting as idle.
        bool const pending = !group_.empty() || lone_restarts_.earliest() != ChildRecord::never;
        if (pending && !pending_) {
            cell().runtime->begin_pending();
        } else if (!pending && pending_) {
            cell().runtime->end_pending();
        }
        pending_ = pending;
        arm_timer(time);
        return Turn::continues;
    }

    // The arguments of a child may panic when `begin` evaluates them.
    void on_crash(Error const&) override { crash_owner(); }

    // Prepares a supervisor without a parent, and returns its table. The waiter gets its reply when
    // all children have started.
    std::shared_ptr<SupervisionTable> const& make_root(Reply<void> waiter)
    {
        start_waiter_ = std::move(waiter);
        return table_;
    }

    // -- commands, which run in the supervisor's own turn, and which `work` completes

    // `whom` is this supervisor or one of its children.
    void on_stop_command(Address whom, Reply<void> waiter)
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

    void on_stop_child_command(String const& id, Reply<void> waiter)
    {
        dirty_ = true;
        std::optional<ChildOrder> const order = table_->order_of(id);
        if (!order || children_.at(*order).ended) {
            waiter.send();
            return;
        }
        stop_permanently(children_.at(*order), std::move(waiter));
    }

    void on_start_child_command(String const& id, std::shared_ptr<Factory const> factory,
                                Reply<Address> waiter)
    {
        dirty_ = true;
        auto const pool =
            std::ranges::find_if(pools_, [&](Pool const& known) { return known.spec.id() == id; });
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

private:
    using State = ChildRecord::State;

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
                    // The parent owns the table, so that references to it survive the child's
                    // restarts.
                    signal_body_of(cell)->as_supervisor()->table_ = inner_;
                    inner_->clear();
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

    ChildRecord* find(Address address) noexcept
    {
        auto const found = by_cell_.find(address.cell);
        return found != by_cell_.end() && found->second->address == address ? found->second
                                                                            : nullptr;
    }

    void stop_permanently(ChildRecord& child, Reply<void> waiter)
    {
        trace(TraceEvent::Kind::child_ordered, &child);
        child.stop_ordered = true;
        child.planned = false;
        child.in_group = false;
        child.stop_waiters.push_back(std::move(waiter));
        index(child);
        if (child.state == State::down) {
            child_is_gone(child, /*by_itself=*/false);
        } else if (child.state != State::stopping) {
            stop(child);
        }
    }

    std::int64_t now() const noexcept { return now_milliseconds(cell()); }

    bool is_root() noexcept
    {
        return cell().cold_state == nullptr || cell().cold_state->supervisor.cell == nullptr;
    }

    // -- events, which only update the child records

    // A supervisor that is itself starting waits for its child, so its own timeout must pause too.
    void reset_start_limit(Signal const& signal)
    {
        ChildRecord* const child = find(signal.from);
        if (child == nullptr || child->state != State::starting) {
            return;
        }
        bool const pauses = signal.kind == Signal::Kind::start_paused;
        limits_.set(*child,
                    pauses ? ChildRecord::never : now() + child->spec.start_limit().millis());
        if (SimulationObserver* const sim_observer = cell().runtime->sim_observer()) {
            sim_observer->resets_start_limit(cell(), child->spec.id().view(), child->limit);
        }
        // The parent's timeout stays paused during a grain's hooks, which must not fail the parent.
        if (pauses || !child->is_grain()) {
            report_start_progress(signal.kind);
        }
    }

    void report_start_progress(Signal::Kind kind)
    {
        if (initial_ && !is_root()) {
            post_signal_about(cell().cold_state->supervisor, kind, address_of(cell()));
        }
    }

    void child_started(ChildRecord& child)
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

    void child_exited(ChildRecord& child, ExitReason const& reason)
    {
        State const before = std::exchange(child.state, State::down);
        child.last_exit = reason;
        limits_.set(child, ChildRecord::never);
        if (child.started >= 0 &&
            now() - child.started >= reset_after(backoff_, child.last_delay)) {
            child.row = 0;
        }
        trace(TraceEvent::Kind::child_ended, &child, &reason);
        bool const stays_down = child.spec.restart_policy() == Restart::temporary;
        if (child.stop_ordered || (before == State::stopping && !stopping_ && stays_down)) {
            child_is_gone(child, /*by_itself=*/false);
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

    void child_failed(ChildRecord& child, ExitReason const& reason, bool was_starting)
    {
        if (was_starting && child.start_waiter) {
            child_is_gone(child, /*by_itself=*/false); // a pool member's first start has failed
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
            child_is_gone(child, /*by_itself=*/true);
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

    // Retires a child permanently. Only a child that has ended `by_itself` can trigger
    // auto-shutdown.
    void child_is_gone(ChildRecord& child, bool by_itself)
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

    void plan_restart(ChildRecord& child)
    {
        JANUS_ASSERT(!child.is_alive() && !child.ended && !stopping_);
        std::int64_t const time = now();
        ++child.row;
        // No limit ends the restarts of a grain, so they must slow down.
        bool const needs_default = child.is_grain() && backoff_.base().millis() <= 0;
        child.last_delay = restart_delay(needs_default ? Backoff() : backoff_, child.row,
                                         cell().runtime->random());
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

    // Adds the siblings that the strategy restarts with `crashed` to the group. The group waits for
    // the longest delay among its members.
    void plan_group(ChildRecord const& crashed)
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
    void announce_restart(ChildRecord const& child)
    {
        if (child.planned && !child.is_alive()) {
            std::int64_t const due = child.in_group ? group_due_ : child.due;
            child.address.cell->restart_due.store(due, std::memory_order_relaxed);
        }
    }

    void give_up(std::string_view why, ChildRecord const& child)
    {
        cell().runtime->log().write(
            LogLevel::error,
            fmt::format("supervisor {}: {}; the last child to fail was {}", shown_name(name_), why,
                        name_for_log(child.address, child.spec.factory()->name())));
        trace(TraceEvent::Kind::gave_up, nullptr, nullptr, why);
        crash_owner();
        begin_stopping(ExitReason{ExitReason::shutdown{}});
    }

    void crash_owner()
    {
        if (is_root()) {
            cell().runtime->get<RootSupervisors>().crash_owner(address_of(cell()));
            std::exchange(start_waiter_, {}).fail(Error(String(supervisor_failed)));
        }
    }

    void begin_stopping(ExitReason reason)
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

    static void announce_stop_of(ChildRecord const& child)
    {
        announce_stop(child.address);
        announce_stop(child.grain);
    }

    // -- the steps that follow from the child records

    // Stops children in reverse start order, one position at a time, so that the members of a pool
    // stop together. Returns true while one is still alive.
    bool stop_some()
    {
        while (!to_stop_.empty() &&
               (being_stopped_.empty() ||
                to_stop_.rbegin()->position >= being_stopped_.rbegin()->position)) {
            stop(children_.at(*to_stop_.rbegin()));
        }
        return !being_stopped_.empty();
    }

    // Starts the group in start order, one child at a time. Returns true until all have started.
    bool start_group()
    {
        if (group_.empty()) {
            return false;
        }
        if (ChildRecord& first = children_.at(*group_.begin()); first.state != State::starting) {
            start(first);
        }
        return true;
    }

    void start(ChildRecord& child)
    {
        JANUS_ASSERT(!child.is_alive()); // a child never has two incarnations
        JANUS_ASSERT(!child.ended && !stopping_);
        std::shared_ptr<Factory const> factory = child.spec.factory();
        if (!initial_ && !child.is_member) {
            try {
                List<ChildSpec> const specs = supervisor_->children();
                factory = specs[static_cast<std::int64_t>(child.order.position)].factory();
            } catch (...) {
                factory =
                    std::make_shared<FailingFactory>(std::current_exception(), factory->name());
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
        signal->work =
            std::make_shared<StartCall>(std::move(factory), child.inner, cause_of(child));
        post_signal(child.address, std::move(signal));
    }

    // Returns the request that waits for this child to start. It may have asked to start a pool
    // member, this supervisor, or one of its ancestors.
    ReplySlot* cause_of(ChildRecord const& child) const noexcept
    {
        if (ReplySlot* const waiter = child.start_waiter.reply_slot()) {
            return waiter;
        }
        ReplySlot* const waiter = initial_ ? start_waiter_.reply_slot() : nullptr;
        return waiter != nullptr ? waiter : request_slot(cell().request);
    }

    void stop(ChildRecord& child)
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
        limits_.set(child,
                    limit.is_infinite() ? ChildRecord::never : now() + limit.time().millis());
        trace(TraceEvent::Kind::child_stopping, &child);
        post_to(child.address, Signal::Kind::halt, ExitReason{ExitReason::shutdown{}}, child.limit);
        post_stop_notice(child.grain, child.limit);
    }

    void enforce_limits(std::int64_t time)
    {
        for (ChildOrder const order : limits_.reached(time)) {
            ChildRecord& child = children_.at(order);
            limits_.set(child, ChildRecord::never);
            if (child.state == State::stopping) {
                cell().runtime->warn(fmt::format(
                    "{}: the child '{}' has not stopped within its `shutdown` time, and is "
                    "killed",
                    name_, child.spec.id().view()));
            }
            trace(TraceEvent::Kind::child_killed, &child);
            post_to(child.address, Signal::Kind::kill, ExitReason{ExitReason::killed{}});
        }
    }

    // Ends the supervisor and destroys this object.
    Turn finish()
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

    void discard(ChildRecord& child)
    {
        // Closing the inbox makes the child appear dead at once, before it has handled the signal.
        child.address.cell->inbox.fetch_or(closed, std::memory_order_acq_rel);
        post_to(child.address, Signal::Kind::discard, ExitReason{ExitReason::shutdown{}});
    }

    void kill_children() noexcept
    {
        for (auto place = children_.rbegin(); place != children_.rend(); ++place) {
            ChildRecord& child = place->second;
            if (child.ended) {
                continue;
            }
            post_to(child.address, Signal::Kind::kill, ExitReason{ExitReason::killed{}});
            discard(child);
            // The status is updated here, because this supervisor will not receive the child's
            // exit.
            if (child.is_alive()) {
                child.state = State::down;
                child.last_exit = ExitReason{ExitReason::killed{}};
            }
            child.planned = false;
            publish(child);
        }
    }

    void children_have_started()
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
        for (EarlyExit const& exit : std::exchange(early_exits_, {})) {
            auto const found = children_.find(exit.child);
            if (found != children_.end() && !found->second.ended && !stopping_) {
                child_failed(found->second, exit.reason, /*was_starting=*/false);
                dirty_ = true;
            }
        }
    }

    // -- bookkeeping

    ChildRecord& add_child(ChildSpec spec, std::size_t position)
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

    ChildRecord& insert_child(ChildSpec spec, std::size_t position)
    {
        ChildOrder const order{position, next_number_++};
        ChildRecord& child =
            children_.try_emplace(children_.end(), order, std::move(spec), order)->second;
        allocate_cell(child);
        return child;
    }

    // Updates the indexes and the table. Call it after each change of the record.
    void publish(ChildRecord& child)
    {
        index(child);
        ChildStatus status;
        status.id = child.spec.id();
        if (child.is_alive()) {
            status.pid = Pid{child.address.number};
        }
        status.lifecycle = String(lifecycle_name(child, child.planned && !initial_));
        status.last_exit = child.last_exit;
        status.restarts = child.restarts;
        table_->set(child.order, std::move(status), child.address);
    }

    void index(ChildRecord& child)
    {
        bool const must_stop = child.is_alive() && (stopping_ || (child.planned && child.in_group));
        set_membership(to_stop_, child.order, must_stop && child.state != State::stopping);
        set_membership(being_stopped_, child.order, must_stop && child.state == State::stopping);
        set_membership(group_, child.order, child.in_group);
        lone_restarts_.set(child,
                           child.planned && !child.in_group ? child.due : ChildRecord::never);
    }

    // Gives the child a new cell, in the phase `down`.
    void allocate_cell(ChildRecord& child)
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
        Factory const& factory = *child.spec.factory();
        if (factory.supervises()) {
            child.inner = std::make_shared<SupervisionTable>();
        }
        SupervisionTable::Descriptor descriptor{
            factory.name(), factory.protocols(), child.inner, {}};
        try {
            descriptor.grain = child.grain = factory.represented_grain(*cell().runtime);
        } catch (Panic const&) {
            // The arguments are not a valid grain key. Starting the child will report that.
        }
        table_->describe(child.order, std::move(descriptor));
    }

    void arm_timer(std::int64_t time)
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

    // -- reports to the tracer and the simulator

    void show_rules(SimulationObserver& sim_observer, Intensity intensity) const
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

    void trace(TraceEvent::Kind kind, ChildRecord const* child = nullptr,
               ExitReason const* reason = nullptr, std::string_view text = {}) const noexcept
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

    std::unique_ptr<Supervisor> supervisor_;
    std::string_view const name_; // static, because traces outlive the supervisor
    Strategy strategy_{};
    Backoff backoff_;
    AutoShutdown auto_shutdown_{};
    IntensityWindow intensity_{Intensity{}};
    NodeLosses node_losses_;
    struct Pool {
        ChildSpec spec;
        std::size_t position;
    };
    std::vector<Pool> pools_;
    std::map<ChildOrder, ChildRecord> children_;

    // These are the indexes of `children_`.
    std::unordered_map<Cell const*, ChildRecord*> by_cell_; // the children that have not ended
    std::size_t significant_children_ = 0;                  // the number that have not ended
    Deadlines limits_{&ChildRecord::limit};
    Deadlines lone_restarts_{&ChildRecord::lone_restart_at};
    std::set<ChildOrder> group_;
    // The live children that must end before the group starts, or before the supervisor ends.
    std::set<ChildOrder> to_stop_;       // have not been told yet
    std::set<ChildOrder> being_stopped_; // have been told
    std::vector<ChildOrder> ended_members_;

    std::uint64_t next_number_ = 0;
    std::shared_ptr<SupervisionTable> table_ = std::make_shared<SupervisionTable>();

    // An exit of a child during the initial start. It is handled once all children have started.
    struct EarlyExit {
        ChildOrder child;
        ExitReason reason;
    };
    std::vector<EarlyExit> early_exits_;

    std::vector<std::unique_ptr<Signal>> early_signals_; // signals that arrived before `begin`
    bool begun_ = false;
    bool initial_ = true; // the children are being started for the first time
    bool stopping_ = false;
    bool dirty_ = false;   // `work` needs to run
    bool pending_ = false; // the runtime counts this supervisor as pending work
    std::int64_t group_due_ = 0;
    ExitReason exit_reason_;
    // The stops of the trees that the owner's earlier incarnations have left. No child starts
    // before they have ended, because their children may hold the same names, files and ports.
    std::list<Stopping> predecessors_;
    Timer timer_;
    Reply<void> start_waiter_;
    std::vector<Reply<void>> stop_waiters_;
};

// -- the start of a supervisor, and the delivery of commands

namespace {

// Delivers a command to a supervisor. If the supervisor is not running, the command completes at
// once, because there is nothing to stop and nothing can be started.
template <class T, class Do> class CommandCall final : public Call {
public:
    CommandCall(ReplySlotOf<T>* slot, Do action)
        : waiter_(Reply<T>::adopt(slot)), action_(std::move(action))
    {}

    void run(Cell& cell) override
    {
        if (cell.body == nullptr) {
            refuse(); // the supervisor is waiting for its restart
            return;
        }
        action_(*signal_body_of(cell)->as_supervisor(), std::move(waiter_));
    }
    void refuse() noexcept override
    {
        if constexpr (std::is_void_v<T>) {
            waiter_.send();
        } else {
            waiter_.send(T{});
        }
    }

private:
    Reply<T> waiter_;
    Do action_;
};

template <class T, class Do> void post_command(Address supervisor, ReplySlotOf<T>* slot, Do action)
{
    post_call(supervisor, std::make_shared<CommandCall<T, Do>>(slot, std::move(action)));
}

// Stopping a nested supervisor is a command to its parent, so that the parent does not restart it.
class StopCommand final : public Call {
public:
    explicit StopCommand(ReplySlotOf<void>* slot) : slot_(slot) {}

    void run(Cell& cell) override
    {
        Address const own = address_of(cell);
        Address const parent = cold_state_of(cell).supervisor;
        post_command<void>(parent.cell == nullptr ? own : parent, slot_,
                           [own](SupervisorBody& body, Reply<void> waiter) {
                               body.on_stop_command(own, std::move(waiter));
                           });
    }
    void refuse() noexcept override { Reply<void>::adopt(slot_).send(); }

private:
    ReplySlotOf<void>* const slot_;
};

// A command that the caller's pledge forbids is never sent, so its slot must be released here.
template <class T> void require_right_to_spawn(ReplySlotOf<T>* started)
try {
    require(Pledge::actor_spawn);
} catch (PledgeBroken const&) {
    Reply<T> const unsent = Reply<T>::adopt(started);
    throw;
}

} // namespace

Body* make_supervisor_body(Cell& cell, std::unique_ptr<Supervisor> supervisor,
                           std::string_view name)
{
    return new SupervisorBody(cell, std::move(supervisor), name);
}

Address start_root(Runtime& runtime, std::unique_ptr<Supervisor> supervisor, std::string_view name,
                   std::shared_ptr<SupervisionTable>& table, ReplySlotOf<void>* started)
{
    require_right_to_spawn<void>(started);
    Cell& cell = open_cell(runtime);
    auto* const body = new SupervisorBody(cell, std::move(supervisor), name);
    table = body->make_root(Reply<void>::adopt(started));
    cell.body = body;
    Address const address = address_of(cell);
    runtime.get<RootSupervisors>().add({address, name, table}, own_address());
    runtime.ready(cell);
    return address;
}

void post_stop_command(Address supervisor, ReplySlotOf<void>* stopped)
{
    post_call(supervisor, std::make_shared<StopCommand>(stopped));
}

void post_stop_child_command(Address supervisor, String id, ReplySlotOf<void>* stopped)
{
    post_command<void>(supervisor, stopped,
                       [id = std::move(id)](SupervisorBody& body, Reply<void> waiter) {
                           body.on_stop_child_command(id, std::move(waiter));
                       });
}

void post_start_child_command(Address supervisor, String id, std::shared_ptr<Factory const> factory,
                              ReplySlotOf<Address>* started)
{
    require_right_to_spawn<Address>(started);
    post_command<Address>(supervisor, started,
                          [id = std::move(id), factory = std::move(factory)](
                              SupervisorBody& body, Reply<Address> waiter) {
                              body.on_start_child_command(id, factory, std::move(waiter));
                          });
}

} // namespace janus::detail
