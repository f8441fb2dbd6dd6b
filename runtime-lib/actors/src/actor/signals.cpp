// What each signal does to an ordinary actor, and the functions with which the running actor stops
// itself, monitors and links.

#include "actor/signals.hpp"

#include <utility>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/body.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/scheduler/current.hpp>
#include <janus/registry.hpp>
#include <janus/spawn.hpp>

#include "actor/cancellation.hpp"
#include "actor/cold_state.hpp"
#include "actor/failure.hpp"
#include "actor/turn.hpp"
#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/grain_directory.hpp"
#include "message/mailbox/overflow.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

namespace {

bool is_running(Phase phase) noexcept
{
    return phase == Phase::starting || phase == Phase::running;
}

// Starts the shutdown timeout of an actor that finishes its mailbox before it stops.
Turn stop_by_request(Cell& cell, Signal& signal)
{
    Phase const phase = cell.current_phase();
    if (!is_running(phase) && phase != Phase::draining && phase != Phase::inactive) {
        return Turn::continues;
    }
    absorb(cell);
    ColdState& cold_state = cold_state_of(cell);
    // Without its marker the request was meant for an incarnation that has ended already.
    if (cold_state.stop_requested) {
        stop_was_requested(cell, signal.reason); // a later request replaces the reason
    } else if (phase != Phase::draining) { // an actor that stopped itself drains without a marker
        return Turn::continues;
    }
    if (phase == Phase::inactive) {
        return Turn::continues; // the grain's route passes the reason on to its host
    }
    std::int64_t const due = now_milliseconds(cell) + cell.runtime->shutdown_milliseconds();
    disarm(cold_state.stop_limit);
    arm(cold_state.stop_limit, cell, due);
    // A child that leaves a draining node is not ending for good, so its waits are not cut short.
    if (cold_state.grain != nullptr || which(signal.reason) != ExitReason::Case::migrated) {
        begin_stop_grace(cell, due);
    }
    return Turn::continues;
}

// Stops a supervised child after its current message. The mailbox stays for the next incarnation.
Turn halt(Cell& cell, Signal& signal)
{
    Phase const phase = cell.current_phase();
    if (phase == Phase::down) {
        return Turn::continues;
    }
    if (phase == Phase::starting && !cell.root) {
        return end_incarnation(cell, signal.reason); // on_start has not begun: nothing to undo
    }
    if (phase == Phase::starting || phase == Phase::running || phase == Phase::draining) {
        cold_state_of(cell).exit_reason = signal.reason;
        cell.set_phase(Phase::halting);
        cell.messages_left.store(1, std::memory_order_relaxed);
        begin_stop_grace(cell, signal.due);
    }
    return Turn::continues;
}

// Ends the actor if a linked actor has ended abnormally, or notifies it if it traps exits.
Turn linked_exit(Cell& cell, Signal& signal)
{
    ColdState& cold_state = cold_state_of(cell);
    // Ignore the exit if the link was removed or belonged to an earlier incarnation.
    if (!cold_state.links.remove(signal.from)) {
        return Turn::continues;
    }
    // A child that waits for its restart has no incarnation to end.
    if (cell.current_phase() == Phase::down) {
        return Turn::continues;
    }
    if (cold_state.traps_exits) {
        cold_state.awaiting_marker[post_own_end_marker(cell)] = {signal.pid, signal.reason,
                                                                 nullptr};
        return Turn::continues;
    }
    if (!signal.reason.is_abnormal()) {
        return Turn::continues;
    }
    // Only a grain or a lost node may cause an exit that supervisors do not count.
    bool const is_own =
        cold_state.grain != nullptr && !signal.from.is_grain() && signal.reason != node_lost();
    return end_incarnation(cell, is_own ? as_own_failure(signal.reason) : signal.reason);
}

Turn crash_if_thrown(Cell& cell, Call& work)
{
    try {
        work.run(cell);
        return Turn::continues;
    } catch (...) {
        cell.handled.store(0, std::memory_order_relaxed); // no message has caused this crash
        return crash(cell, std::current_exception());
    }
}

// A monitor fires once, and only for the incarnation that created it.
void monitored_ended(Cell& cell, Signal& signal)
{
    ColdState& cold_state = cold_state_of(cell);
    auto found = cold_state.watching.extract(signal.monitor);
    if (!found.empty()) {
        cold_state.watched_cells->erase({found.mapped().target.cell, signal.monitor});
        ColdState::Notice& notice = signal.marker == 0 ? cold_state.postponed.emplace_back()
                                                       : cold_state.awaiting_marker[signal.marker];
        notice = {signal.pid, std::move(signal.reason), std::move(found.mapped().handler)};
    }
}

// The host of a grain passes the loss on to the watchers on other nodes.
void message_was_lost(Cell& cell, std::uint64_t next_monitor)
{
    Runtime& runtime = *cell.runtime;
    if (runtime.should_inject(bugs::hides_lost_message)) {
        return;
    }
    notify_of_lost_message(cell, next_monitor);
    if (address_of(cell).is_grain() && runtime.nodes != nullptr && !is_client(runtime)) {
        runtime.grains->tell(address_of(cell),
                             {.kind = GrainControl::lost, .node = runtime.nodes->home_of({})});
    }
}

void marker_reached(Cell& cell, std::uint64_t marker)
{
    if (cell.cold_state == nullptr) {
        return;
    }
    if (auto const due = cell.cold_state->awaiting_marker.extract(marker)) {
        cell.cold_state->postponed.push_back(std::move(due.mapped()));
        // Make the turn deliver the notification before it takes another message.
        if (cell.messages_left.load(std::memory_order_relaxed) > 1) {
            cell.messages_left.store(1, std::memory_order_relaxed);
        }
    }
}

} // namespace

Turn handle_common_signal(Cell& cell, std::unique_ptr<Signal> signal)
{
    using What = Signal::Kind;
    if (signal->to.generation != cell.generation.load(std::memory_order_relaxed)) {
        refuse_signal(*signal);
        return Turn::continues;
    }
    switch (signal->kind) {
    case What::start:
    case What::call:
        signal->work->run(cell);
        break;
    case What::crash:
        return crash_if_thrown(cell, *signal->work);
    case What::stop:
        return stop_by_request(cell, *signal);
    case What::halt:
        return halt(cell, *signal);
    case What::notify_stop:
        // An inactive grain has already stopped.
        if (cell.current_phase() != Phase::inactive) {
            begin_stop_grace(cell, signal->due);
        }
        break;
    case What::kill:
        if (cell.current_phase() == Phase::down) {
            return Turn::continues;
        }
        return end_incarnation(cell, signal->reason);
    case What::discard:
        return dispose(cell, signal->reason);
    case What::monitor:
        cold_state_of(cell).monitors.emplace(signal->monitor, signal->from);
        break;
    case What::demonitor:
        cold_state_of(cell).monitors.erase(signal->monitor);
        break;
    case What::link:
        cold_state_of(cell).links.add(signal->from);
        break;
    case What::unlink:
        cold_state_of(cell).links.remove(signal->from);
        break;
    case What::exit:
        return linked_exit(cell, *signal);
    case What::down:
        monitored_ended(cell, *signal);
        break;
    case What::lost:
        message_was_lost(cell, signal->monitor);
        break;
    case What::reached:
        marker_reached(cell, signal->marker);
        break;
    case What::trim:
        trim(cell);
        break;
    case What::interleave:
        return begin_interleaved(cell, std::exchange(signal->envelope, nullptr));
    case What::started:
    case What::start_paused:
    case What::start_resumed:
    case What::exited:
    case What::forward:
        break;
    }
    return Turn::continues;
}

Turn handle_signals(Cell& cell)
{
    // Newest first; handle them in the order they were posted.
    Signal* newest = cell.signal_list.exchange(nullptr, std::memory_order_acq_rel);
    Signal* oldest = nullptr;
    std::uint64_t count = 0;
    for (; newest != nullptr; ++count) {
        Signal* const following = newest->next;
        newest->next = oldest;
        oldest = newest;
        newest = following;
    }
    // Count signals as messages. Otherwise a peer that forwards many messages would look CPU-bound,
    // and the scheduler would give it its own core.
    if (Worker* const worker = current().worker) {
        worker->count_messages(count - 1); // the first counts as the turn
    }
    while (oldest != nullptr) {
        std::unique_ptr<Signal> signal(std::exchange(oldest, oldest->next));
        SignalBody* const body = signal_body_of(cell);
        Turn const outcome = body != nullptr ? body->handle(std::move(signal))
                                             : handle_common_signal(cell, std::move(signal));
        if (outcome == Turn::over) {
            while (oldest != nullptr) {
                std::unique_ptr<Signal> rest(std::exchange(oldest, oldest->next));
                refuse_signal(*rest);
            }
            return Turn::over;
        }
    }
    return Turn::continues;
}

// As a fast path, an actor that stops itself with an empty mailbox needs neither a stop marker nor
// a timer. It ends when the current message is done.
void stop_running(ExitReason reason)
{
    Cell& cell = current_cell();
    bool const plain = cell.cold_state == nullptr && cell.queue == nullptr &&
                       reason == ExitReason{} && cell.current_phase() == Phase::running;
    auto word = reinterpret_cast<std::uintptr_t>(cell.in_place);
    if (plain && cell.inbox.compare_exchange_strong(word, closed, std::memory_order_acq_rel,
                                                    std::memory_order_relaxed)) {
        if (Envelope* const in_place = std::exchange(cell.in_place, nullptr)) {
            moved_out(*in_place);
        }
        cell.set_phase(Phase::draining);
        return;
    }
    request_stop(own_address(), std::move(reason));
}

// -- monitors and links between the running actor and another one

namespace {

// A link that a grain has made itself. Unlike a link to the grain, it ends with the activation.
class OwnLink final : public IncarnationResource {
public:
    OwnLink(Address grain, Address other) : grain_(*grain.cell), other_(other) {}

    void end(ExitReason const& reason) noexcept override
    {
        if (grain_.cold_state->links.remove(other_)) {
            post_signal_about(other_, Signal::Kind::exit, address_of(grain_), 0, reason);
        }
    }
    bool has_ended() const noexcept override { return !grain_.cold_state->links.contains(other_); }

private:
    Cell& grain_;
    Address const other_;
};

auto& watched_cells(ColdState& cold_state)
{
    auto& cells = cold_state.watched_cells;
    if (cells == nullptr) {
        cells = std::make_unique<std::remove_reference_t<decltype(*cells)>>();
    }
    return *cells;
}

} // namespace

void monitor_address(Address address, std::function<Behaviour(Pid, ExitReason const&)> handler)
{
    Cell& cell = current_cell();
    std::uint64_t const number = cell.runtime->new_monitor();
    cold_state_of(cell).watching.emplace(number, ColdState::Watched{address, std::move(handler)});
    watched_cells(*cell.cold_state).emplace(address.cell, number);
    post_signal_about(address, Signal::Kind::monitor, own_address(), number);
}

void demonitor_address(Address address)
{
    Cell& cell = current_cell();
    ColdState& cold_state = cold_state_of(cell);
    auto& cells = watched_cells(cold_state);
    for (auto watched = cells.lower_bound({address.cell, 0});
         watched != cells.end() && watched->first == address.cell;) {
        if (cold_state.watching.at(watched->second).target == address) {
            post_signal_about(address, Signal::Kind::demonitor, own_address(), watched->second);
            cold_state.watching.erase(watched->second);
            watched = cells.erase(watched);
        } else {
            ++watched;
        }
    }
    std::erase_if(cold_state.postponed,
                  [&](ColdState::Notice const& notice) { return notice.pid == pid_of(address); });
    std::erase_if(cold_state.awaiting_marker,
                  [&](auto const& notice) { return notice.second.pid == pid_of(address); });
}

void trap_exits_here(bool on)
{
    cold_state_of(current_cell()).traps_exits = on;
}

void link_address(Address address)
{
    // The resource is made first, so that a panic leaves no link behind.
    auto resource =
        own_address().is_grain() ? std::make_unique<OwnLink>(own_address(), address) : nullptr;
    auto own = std::make_unique<Signal>(Signal::Kind::link);
    own->from = address;
    post_signal(own_address(), std::move(own));
    post_signal_about(address, Signal::Kind::link, own_address());
    if (resource != nullptr) {
        post_resource(own_address(), std::move(resource));
    }
}

void unlink_address(Address address)
{
    auto own = std::make_unique<Signal>(Signal::Kind::unlink);
    own->from = address;
    post_signal(own_address(), std::move(own));
    post_signal_about(address, Signal::Kind::unlink, own_address());
}

} // namespace janus::detail
