// The life of an incarnation in three parts: its start, the hooks and stops that interrupt its
// behaviour, and its end, which fails its requests and notifies its watchers.

#include "actor/lifecycle.hpp"

#include <utility>

#include <janus/detail/actor/actor_body.hpp>
#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/spawn.hpp>

#include "actor/activation.hpp"
#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/pledge.hpp"
#include "actor/signals.hpp"
#include "actor/stuck_handlers.hpp"
#include "actor/turn.hpp"
#include "message/dead_letter.hpp"
#include "message/mailbox/backpressure.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/overflow.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/node_directory.hpp"
#include "message/observation/observer.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/signal.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

namespace {

AskError const actor_crashed{AskError::ActorCrashed{}};
AskError const actor_dead{AskError::ActorDead{}};

// Makes the behaviour the root coroutine, which the next step of the turn starts.
void run_next(Cell& cell, Behaviour behaviour)
{
    cell.root = behaviour.release();
    cell.next = cell.root;
    cell.waiter = nullptr;
    cell.handled.store(0, std::memory_order_relaxed);
}

Turn begin_running(Cell& cell)
{
    // The cell's kind may have become known in this turn.
    current().consumed.slack = cell.actor_kind().limits.slack;
    try {
        run_next(cell, cell.body->run());
    } catch (...) {
        return crash(cell, std::current_exception());
    }
    if (cell.actor_kind().limits.policy == MailboxPolicy::drop_oldest) {
        trim(cell);
    }
    // A stop that came during on_start takes effect now.
    bool const stopped = cell.cold_state != nullptr && cell.cold_state->stop_requested;
    cell.set_phase(stopped ? Phase::draining : Phase::running);
    if (cell.cold_state != nullptr && cell.cold_state->supervisor.cell != nullptr) {
        post_signal_about(cell.cold_state->supervisor, Signal::Kind::started, address_of(cell));
    }
    return Turn::continues;
}

// Releases the request without acknowledging it, unlike `complete_message`.
void release_request(std::uintptr_t request) noexcept
{
    if (request == 0) {
        return;
    }
    abort_turn_span(request, "Cancelled");
    if (wants_acknowledgement(request)) {
        drop_sender(*request_slot(request));
    } else {
        drop_owner(*request_slot(request));
    }
}

// Releases the cell's request, which fails with `reason` unless it has a reply.
void fail_request(Cell& cell, AskError const& reason) noexcept
{
    Current& now = current();
    AskError const* const outer = std::exchange(now.drop_reason, &reason);
    release_request(std::exchange(cell.request, 0));
    now.drop_reason = outer;
}

// Destroys the frames. Requests that the incarnation has not completed fail with `owed`.
void end_handlers(Cell& cell, AskError const* owed) noexcept
{
    Current& now = current();
    AskError const* const outer = std::exchange(now.drop_reason, owed);
    release_request(std::exchange(cell.request, 0));
    if (cell.cold_state != nullptr) {
        for (ColdState::Interrupted& other : cell.cold_state->interrupted) {
            release_request(std::exchange(other.request, 0));
        }
    }
    destroy_frames(cell);
    now.drop_reason = outer;
}

// Like `end_handlers`, but also destroys the actor object.
void destroy_incarnation(Cell& cell, AskError const* owed) noexcept
{
    end_handlers(cell, owed);
    Current& now = current();
    AskError const* const outer = std::exchange(now.drop_reason, owed);
    delete std::exchange(cell.body, nullptr);
    if (cell.cold_state != nullptr) {
        cell.cold_state->incarnation_token.reset();
    }
    now.drop_reason = outer;
}

// Clears the monitors, timers and pending requests that the next incarnation must not inherit.
void reset_incarnation_state(Cell& cell, ExitReason const& reason)
{
    ColdState& cold_state = *cell.cold_state;
    for (auto const& [number, watched] : std::exchange(cold_state.watching, {})) {
        post_signal_about(watched.target, Signal::Kind::demonitor, address_of(cell), number);
    }
    cold_state.watched_cells.reset();
    cold_state.postponed.clear();
    cold_state.awaiting_marker.clear();
    cold_state.resources.end_all(reason);
    for (Envelope* const envelope : std::exchange(cold_state.pending_callbacks, {})) {
        drop_silently(envelope, actor_crashed);
    }
    ++cold_state.incarnation;
    cold_state.traps_exits = false;
    cold_state.has_crashed = false;
}

// Lets `is_alive` on other nodes know that the actor has closed its mailbox for good.
void report_end_to_other_nodes(Cell const& cell) noexcept
{
    if (RemoteActors* const remote = cell.runtime->remote_actors) [[unlikely]] {
        remote->local_actor_ended(address_of(cell));
    }
}

// Closes the mailbox, and drops its messages as dead letters.
void drain(Cell& cell) noexcept
{
    cell.inbox.fetch_or(closed, std::memory_order_acq_rel);
    report_end_to_other_nodes(cell);
    absorb(cell);
    while (Envelope* const envelope = cell.queue) {
        cell.queue = envelope->next;
        drop_undelivered(address_of(cell), envelope, Delivery::dead);
    }
    forget_level(cell);
    release_waiting(cell);
}

Cell& open_if_allowed(Runtime& runtime)
{
    require(Pledge::actor_spawn);
    return open_cell(runtime);
}

Cell& reset_cell(Cell& cell, Phase phase)
{
    cell.set_phase(phase);
    cell.kind.store(&unknown_kind, std::memory_order_relaxed);
    cell.restart_due.store(0, std::memory_order_relaxed);
    cell.idleness.store(0, std::memory_order_relaxed);
    cell.backpressure.store(false, std::memory_order_relaxed);
    cell.owner.store(Owner::none, std::memory_order_relaxed);
    cell.backlog.store(0, std::memory_order_relaxed);
    return cell;
}

// Ends a message whose wait was cancelled because the actor was told to stop.
Turn end_cancelled_by_stop(Cell& cell)
{
    AskError const cancelled{AskError::Cancelled{}};
    ColdState& cold_state = *cell.cold_state;
    // A grain must not store the changes of a hook that has run only halfway.
    if (!cold_state.interrupted.empty() &&
        (cold_state.grain == nullptr || is_interleaved(cold_state))) {
        fail_request(cell, cancelled);
        return resume_interrupted(cell);
    }
    end_handlers(cell, &cancelled);
    // A grain's changes since its last commit are undone, as after a crash.
    return cold_state.grain != nullptr ? end_incarnation(cell, ExitReason{ExitReason::shutdown{}})
                                       : begin_stop(cell);
}

} // namespace

// -- the start

Cell& open_cell(Runtime& runtime)
{
    return open_cell(runtime.allocate_cell());
}

Cell& open_cell(Cell& cell)
{
    reset_cell(cell, Phase::starting);
    cell.signal_list.store(nullptr, std::memory_order_release);
    cell.inbox.store(0, std::memory_order_release);
    return cell;
}

Cell& open_down_cell(Runtime& runtime, Address supervisor)
{
    Cell& cell = reset_cell(runtime.allocate_cell(), Phase::down);
    cell.owner.store(Owner::supervisor, std::memory_order_relaxed);
    cold_state_of(cell).supervisor = supervisor;
    cell.signal_list.store(nullptr, std::memory_order_release);
    cell.inbox.store(waiting, std::memory_order_release);
    return cell;
}

Spawning::Spawning(Runtime& runtime)
    : cell_(&open_if_allowed(runtime)), outer_(this_thread().cell),
      outer_strand_(this_thread().strand)
{
    if (runtime.sim_observer() != nullptr && outer_ != nullptr) [[unlikely]] {
        runtime.sim_observer()->spawns(*outer_, *cell_, /*is_actor=*/true);
    }
    this_thread().cell = cell_;
}

Spawning::~Spawning()
{
    // The constructor may have given the new actor a strand.
    if (this_thread().strand != outer_strand_) {
        leave_strand(this_thread());
    }
    this_thread().strand = outer_strand_;
    this_thread().cell = outer_;
}

Address Spawning::start(Body* body, std::exception_ptr failure)
{
    cell_->body = body;
    if (failure) {
        cold_state_of(*cell_).construction_failure = std::move(failure);
    }
    Address const address = address_of(*cell_);
    cell_->runtime->ready(*cell_);
    return address;
}

Runtime& current_runtime()
{
    return *current_cell().runtime;
}

Address own_address()
{
    Cell const& cell = current_cell();
    if (cell.cold_state != nullptr && cell.cold_state->acts_for.cell != nullptr) {
        return cell.cold_state->acts_for;
    }
    return address_of(cell);
}

Turn start_incarnation(Cell& cell)
{
    // A crash in on_start is not caused by a message.
    cell.handled.store(0, std::memory_order_relaxed);
    if (cell.body == nullptr) {
        ColdState& cold_state = cold_state_of(cell);
        return crash(cell, std::exchange(cold_state.construction_failure, nullptr));
    }
    try {
        if (SignalBody* const body = signal_body_of(cell)) {
            cell.set_phase(Phase::running);
            // This body waits only for signals. Its scheduled work is counted as pending instead.
            cell.idleness.store(in_background, std::memory_order_relaxed);
            return body->begin();
        }
        Behaviour hook = cell.body->on_start();
        if (hook) {
            run_next(cell, std::move(hook));
            return Turn::continues;
        }
    } catch (...) {
        return crash(cell, std::current_exception());
    }
    return begin_running(cell);
}

// -- hooks, stops and crashes

Turn root_ended(Cell& cell)
{
    auto const root = Behaviour::Handle::from_address(cell.root.address());
    if (std::exception_ptr const failure = std::exchange(root.promise().failure, nullptr)) {
        if (cell.current_phase() == Phase::stopping) {
            report_failed_hook(cell, name_of_stop_hook(cell), failure);
        } else if (was_cancelled_by_stop(cell, failure)) {
            return end_cancelled_by_stop(cell);
        } else {
            return crash(cell, failure);
        }
    }
    if (cell.current_phase() == Phase::starting) {
        std::exchange(cell.root, {}).destroy();
        return begin_running(cell);
    }
    if (cell.cold_state != nullptr && !cell.cold_state->interrupted.empty()) {
        return resume_interrupted(cell);
    }
    if (cell.current_phase() == Phase::stopping) {
        ExitReason const reason = cell.cold_state->exit_reason;
        return end_incarnation(cell, reason);
    }
    // The behaviour itself returned: a normal exit.
    return begin_stop(cell);
}

void run_between_messages(Cell& cell, Behaviour hook)
{
    ColdState::Interrupted outer;
    outer.root = cell.root;
    outer.waiter = cell.waiter;
    outer.next = cell.next;
    cell.cold_state->interrupted.push_back(outer);
    run_next(cell, std::move(hook));
}

Turn deliver_down(Cell& cell)
{
    ColdState& cold_state = *cell.cold_state;
    // Keep the handler until the next notification, because its coroutine refers to it.
    cold_state.noticing = std::move(cold_state.postponed.front());
    cold_state.postponed.pop_front();
    ColdState::Notice const& notice = cold_state.noticing;
    add_down_to_history(cell, notice.pid, notice.reason);
    try {
        Behaviour hook = notice.handler ? notice.handler(notice.pid, notice.reason)
                                        : cell.body->on_down(notice.pid, notice.reason);
        if (hook) {
            run_between_messages(cell, std::move(hook));
        }
    } catch (...) {
        return crash(cell, std::current_exception());
    }
    return Turn::continues;
}

void stop_was_requested(Cell& cell, ExitReason const& reason) noexcept
{
    ColdState& cold_state = cold_state_of(cell);
    cold_state.stop_requested = true;
    if (cell.current_phase() != Phase::halting && cell.current_phase() != Phase::stopping) {
        cold_state.exit_reason = cold_state.grain != nullptr ? as_own_failure(reason) : reason;
    }
    if (cell.current_phase() == Phase::running) {
        cell.set_phase(Phase::draining);
    }
}

void reopen(Cell& cell) noexcept
{
    cell.restart_due.store(0, std::memory_order_relaxed);
    cell.inbox.fetch_and(~std::uintptr_t{closed}, std::memory_order_acq_rel);
    if (ColdState& cold_state = cold_state_of(cell); !cold_state.stop_requested) {
        cold_state.exit_reason = ExitReason{};
    }
    cell.set_phase(Phase::starting);
}

Turn begin_stop(Cell& cell)
{
    if (cell.request != 0) {
        complete_message(cell);
    }
    destroy_frames(cell);
    cell.set_phase(Phase::stopping);
    ExitReason const reason =
        cell.cold_state != nullptr ? cell.cold_state->exit_reason : ExitReason{};
    try {
        Behaviour hook = cell.body->on_stop(reason);
        if (hook) {
            Timer& limit = cold_state_of(cell).stop_limit;
            disarm(limit);
            arm(limit, cell, now_milliseconds(cell) + cell.runtime->shutdown_milliseconds());
            run_next(cell, std::move(hook));
            return Turn::continues;
        }
    } catch (...) {
        report_failed_hook(cell, name_of_stop_hook(cell), std::current_exception());
    }
    return end_incarnation(cell, reason);
}

Turn crash(Cell& cell, std::exception_ptr const& failure)
{
    Activation const* const grain = cell.cold_state != nullptr ? cell.cold_state->grain : nullptr;
    if (grain != nullptr && grain->is_provisional()) {
        return end_incarnation(cell, ExitReason{ExitReason::error{String(repeated_turn_failed)}});
    }
    FailureText const described = describe_failure(failure);
    report_crash(cell, described);
    abort_turn_span(cell.request, described.error.name());
    if (cell.cold_state != nullptr) {
        cell.cold_state->has_crashed = true;
    }
    if (cell.body != nullptr && !described.refused) {
        try {
            cell.body->on_crash(described.error);
        } catch (...) {
            report_failed_hook(cell, "on_crash", std::current_exception());
        }
    }
    if (grain != nullptr && grain->repeats_turn()) {
        return end_incarnation(cell, ExitReason{ExitReason::error{String(repeated_turn_failed)}});
    }
    // An error of the grain itself must not look like an exit that supervisors do not count.
    bool const is_own = grain != nullptr && !described.reported &&
                        holds<AskError::ActorCrashed>(grain->error_for_callers());
    return end_incarnation(cell, is_own ? as_own_failure(described.reason) : described.reason);
}

// -- the end

void destroy_frames(Cell& cell) noexcept
{
    if (cell.cold_state != nullptr) {
        end_tasks_and_calls(*cell.cold_state);
    }
    if (cell.root) {
        std::exchange(cell.root, {}).destroy();
    }
    if (cell.cold_state != nullptr) {
        for (ColdState::Interrupted const& outer :
             std::exchange(cell.cold_state->interrupted, {})) {
            outer.root.destroy();
        }
    }
    cell.next = {};
    cell.waiter = nullptr;
    // Destroying a handler in an inner receive has restored its outer request.
    release_request(std::exchange(cell.request, 0));
}

void notify_watchers(Cell& cell, ExitReason const& reason)
{
    ColdState& cold_state = *cell.cold_state;
    for (auto const& [number, watcher] : std::exchange(cold_state.monitors, {})) {
        post_signal_about(watcher, Signal::Kind::down, address_of(cell), number, reason);
    }
    // A link to a grain follows the grain from one activation to the next, until one crashes.
    if (cold_state.grain != nullptr && !breaks_links(reason)) {
        return;
    }
    cold_state.links.remove_each([&](Address linked) {
        post_signal_about(linked, Signal::Kind::exit, address_of(cell), 0, reason);
    });
}

// A plain actor loses only messages from other nodes, so only watchers there are notified. The
// runtime's services, such as that of the groups, are skipped, because they would conclude that the
// grain has ended.
void notify_of_lost_message(Cell& cell, std::uint64_t next_monitor)
{
    Address const self = address_of(cell);
    std::erase_if(cold_state_of(cell).monitors, [&](auto const& monitor) {
        auto const [number, watcher] = monitor;
        bool const is_service =
            watcher.cell->owner == Owner::none && watcher.cell->kind.load()->protocols == nullptr;
        if (number >= next_monitor || (self.is_grain() ? is_service : !is_elsewhere(watcher))) {
            return false;
        }
        post_signal_about(watcher, Signal::Kind::down, self, number, message_lost());
        return true;
    });
}

Turn end_incarnation(Cell& cell, ExitReason const& reason)
{
    Phase const phase = cell.current_phase();
    trace_actor(cell, TraceEvent::Kind::ended, &reason);
    // Close the inbox first, so that a caller whose ask fails now does not see the actor as alive.
    if (!comes_back(cell)) {
        if ((cell.inbox.load(std::memory_order_relaxed) & closed) == 0) {
            cell.inbox.fetch_or(closed, std::memory_order_acq_rel);
        }
        report_end_to_other_nodes(cell);
    }
    if (!reason.is_abnormal()) {
        destroy_incarnation(cell, nullptr);
    } else if (cell.cold_state != nullptr && cell.cold_state->grain != nullptr) {
        AskError const error = cell.cold_state->grain->error_for_callers();
        destroy_incarnation(cell, &error);
    } else {
        destroy_incarnation(cell, &actor_crashed);
    }
    ColdState* const cold_state = cell.cold_state;
    if (cold_state == nullptr) {
        return dispose(cell, reason);
    }
    disarm(cold_state->stop_limit);
    cold_state->stop_limit.fired.store(false, std::memory_order_relaxed);
    cold_state->stop_requested = false;
    cold_state->stop_grace.reset();
    cold_state->full_target = {};
    reset_incarnation_state(cell, reason);
    if (cold_state->grain == nullptr || !cold_state->grain->ends_unnoticed(reason)) {
        notify_watchers(cell, reason);
    }
    if (cold_state->grain != nullptr) {
        cold_state->grain->ended(phase, reason);
        return Turn::continues;
    }
    if (cold_state->supervisor.cell == nullptr) {
        return dispose(cell, reason);
    }
    cell.set_phase(Phase::down);
    post_signal_about(cold_state->supervisor, Signal::Kind::exited, address_of(cell), 0, reason);
    return Turn::continues;
}

Turn dispose(Cell& cell, ExitReason const& reason)
{
    if (cell.cold_state != nullptr) {
        notify_watchers(cell, reason);
    }
    cell.set_phase(Phase::dead);
    Current& now = current();
    AskError const* const outer = std::exchange(now.drop_reason, &actor_dead);
    drain(cell);
    cell.generation.fetch_add(1, std::memory_order_acq_rel);
    Signal* signal = cell.signal_list.exchange(no_signals, std::memory_order_acq_rel);
    while (signal != nullptr && signal != no_signals) { // a grain has closed the queue already
        std::unique_ptr<Signal> owned(std::exchange(signal, signal->next));
        refuse_signal(*owned);
    }
    now.drop_reason = outer;
    delete std::exchange(cell.cold_state, nullptr);
    if (Observer* const observer = cell.runtime->observer()) [[unlikely]] {
        observer->forget(cell);
    }
    if (cell.current_owner() == Owner::grain) {
        cell.runtime->release_cell_later(cell);
    } else {
        cell.runtime->release_cell(cell);
    }
    return Turn::over;
}

void destroy_now(Cell& cell) noexcept
{
    destroy_incarnation(cell, nullptr);
}

void abandon(Cell& cell) noexcept
{
    if (cell.current_phase() == Phase::dead) {
        return;
    }
    cell.in_place = nullptr; // it may still be linked in a queue
    destroy_incarnation(cell, &actor_dead);
    dispose(cell, ExitReason{ExitReason::shutdown{}});
}

void end_inner_message(Cell& cell, std::uintptr_t outer_request, bool failed) noexcept
{
    if (cell.request != 0 && failed) {
        fail_request(cell, AskError{AskError::ActorCrashed{}});
    } else if (cell.request != 0) {
        complete_message(cell);
    }
    cell.request = outer_request;
}

// -- the interface for the lower layers

namespace {

class LifeOfActors final : public ActorLife {
public:
    void run_turns(Runtime& runtime, Worker& worker) override
    {
        detail::run_turns(runtime, worker);
    }
    void stop_was_requested(Cell& cell, ExitReason const& reason) noexcept override
    {
        detail::stop_was_requested(cell, reason);
    }
    bool is_told_to_stop(Cell const& cell) noexcept override { return has_stop_deadline(&cell); }
    void pause_before_next_message(Cell& sender, Address target) noexcept override
    {
        cold_state_of(sender).full_target = target;
        end_turn_soon(sender); // makes the next receive suspend, so that the turn checks the target
    }
    SharedRequest& blocked_request(Cell& cell) noexcept override
    {
        return cold_state_of(cell).blocked_request;
    }
    void report_stuck_turn(StuckTurn const& turn) override { detail::report_stuck_turn(turn); }
    void abandon(Cell& cell) noexcept override { detail::abandon(cell); }
};

} // namespace

ActorLife& life_of_actors() noexcept
{
    static constinit LifeOfActors life;
    return life;
}

} // namespace janus::detail
