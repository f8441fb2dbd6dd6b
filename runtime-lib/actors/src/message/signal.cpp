// Posts signals to a cell, and responds to those whose receiver is gone. End markers keep the
// notification of a monitor in order with the messages that the ended actor has sent.

#include "message/signal.hpp"

#include <utility>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/dead_letter.hpp"
#include "message/delivery.hpp"
#include "message/effect_buffer.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

// -- end markers
// An end marker records the position in a watcher's mailbox at which another actor ended. The
// `down` signal overtakes messages, so the watcher delays the notification until the marker. When
// the marker leaves the mailbox for any reason, the watcher gets a `reached` signal with its
// number.

namespace {

constexpr PayloadOperations no_payload = marker_operations("the end of another");

// The marker travels as a withdrawn message. Mailboxes already drop those, so markers add no cost
// to other messages.
struct EndMarker final : ReplySlot {
    EndMarker(Address to, std::unique_ptr<Signal> what)
        : ReplySlot(own_operations), watcher(to), signal(std::move(what))
    {
        abandoned.store(true, std::memory_order_relaxed);
    }

    static void destroy(ReplySlot* slot) noexcept
    {
        std::unique_ptr<EndMarker> const marker(static_cast<EndMarker*>(slot));
        post_signal(marker->watcher, std::move(marker->signal));
    }

    static constexpr ReplyOperations own_operations{[](ReplySlot&, AskError) {}, &destroy,
                                                    /*is_request=*/false};

    Address watcher;
    std::unique_ptr<Signal> signal;
};

// Sends the signal to the watcher once the messages now in `mailbox` have left it.
void post_behind(Address mailbox, Address watcher, std::unique_ptr<Signal> signal) noexcept
{
    auto* const envelope = ::new (allocate_stable_block(sizeof(Envelope))) Envelope(no_payload);
    ReplySlot* const marker = new EndMarker(watcher, std::move(signal));
    envelope->slot = reinterpret_cast<std::uintptr_t>(marker);
    post_unlimited(mailbox, envelope);
}

std::unique_ptr<Signal> new_reached(Cell const& watcher)
{
    auto reached = std::make_unique<Signal>(Signal::Kind::reached);
    reached->marker = watcher.runtime->new_monitor();
    return reached;
}

// Supervisors, sockets and peers take no messages, and an actor parked in `receive` has none.
bool may_have_messages(Address actor) noexcept
{
    Cell const* const cell = actor.cell;
    return cell != nullptr && cell->actor_kind().protocols != nullptr &&
           (cell->inbox.load(std::memory_order_acquire) & receiving) == 0;
}

// Posts `down` and its marker. The ending actor calls it, so that the marker precedes everything
// that its next incarnation sends.
void post_down(Address watcher, std::unique_ptr<Signal> down) noexcept
{
    if (is_elsewhere(watcher) && watcher.is_grain()) {
        // Messages to a remote grain wait in its local cell until the route is known.
        return post_behind(present_address(watcher), watcher, std::move(down));
    }
    if (!may_have_messages(watcher)) {
        return post_signal(watcher, std::move(down));
    }
    std::unique_ptr<Signal> reached = new_reached(*watcher.cell);
    down->marker = reached->marker;
    post_signal(watcher, std::move(down));
    post_behind(watcher, watcher, std::move(reached));
    wake(*watcher.cell); // messages do not wake a watcher that is paused by backpressure
}

} // namespace

std::uint64_t post_own_end_marker(Cell& watcher) noexcept
{
    std::unique_ptr<Signal> reached = new_reached(watcher);
    std::uint64_t const number = reached->marker;
    post_behind(address_of(watcher), address_of(watcher), std::move(reached));
    return number;
}

// -- signals

void post_signal(Address to, std::unique_ptr<Signal> signal) noexcept
{
    signal->to = to;
    if (to.cell == nullptr) {
        refuse_signal(*signal);
        return;
    }
    Cell& cell = *to.cell;
    // The next occupant of a grain's former cell would pass the signal on only in its own turn, so
    // that the sender's next message could overtake the signal.
    if (to.is_grain() && cell.generation.load(std::memory_order_acquire) != to.generation &&
        !is_elsewhere(to)) {
        refuse_signal(*signal);
        return;
    }
    Signal* first = cell.signal_list.load(std::memory_order_relaxed);
    do {
        if (first == no_signals) {
            refuse_signal(*signal);
            return;
        }
        signal->next = first;
    } while (!cell.signal_list.compare_exchange_weak(first, signal.get(), std::memory_order_acq_rel,
                                                     std::memory_order_relaxed));
    signal.release();
    wake(cell);
}

void post_signal_about(Address to, Signal::Kind kind, Address actor, std::uint64_t monitor,
                       ExitReason reason) noexcept
{
    auto signal = std::make_unique<Signal>(kind);
    signal->from = actor;
    signal->pid = pid_of(actor);
    signal->monitor = monitor;
    signal->reason = std::move(reason);
    if (kind == Signal::Kind::down) {
        post_down(to, std::move(signal));
    } else {
        post_signal(to, std::move(signal));
    }
}

void post_call(Address to, std::shared_ptr<Call> work) noexcept
{
    auto signal = std::make_unique<Signal>(Signal::Kind::call);
    signal->work = std::move(work);
    post_signal(to, std::move(signal));
}

void refuse_signal(Signal& signal) noexcept
{
    if (signal.to.is_grain()) {
        Address const place = present_address(signal.to);
        if (place.cell != nullptr) {
            post_signal(place, std::make_unique<Signal>(std::move(signal)));
            return;
        }
    }
    switch (signal.kind) {
    case Signal::Kind::monitor:
        return post_signal_about(signal.from, Signal::Kind::down, signal.to, signal.monitor,
                                 ExitReason{ExitReason::noproc{}});
    case Signal::Kind::link:
        return post_signal_about(signal.from, Signal::Kind::exit, signal.to, signal.monitor,
                                 ExitReason{ExitReason::noproc{}});
    case Signal::Kind::call:
        signal.work->refuse();
        return;
    case Signal::Kind::interleave:
    case Signal::Kind::forward:
        drop_silently(signal.envelope, AskError{AskError::ActorDead{}});
        return;
    default:
        return;
    }
}

void request_stop(Address address, ExitReason reason) noexcept
{
    // The stop must not overtake what a grain has sent. A crash does not cancel it, because the
    // next incarnation would not know the actor.
    if (EffectBuffer* const effects = current().effects;
        effects != nullptr && !address.is_grain()) {
        auto const stop = [address, reason] { request_stop(address, reason); };
        effects->hold_sending(*new AfterCommit(stop, stop));
        return;
    }
    // A linked grain would take this reason for the loss of a node, which is not counted.
    if (reason == node_lost() && !address.is_grain()) {
        reason = ExitReason{ExitReason::error{String("uncaught node_lost")}};
    }
    // A supervisor restarts a child that has `migrated` without counting, so only a drain may say
    // so.
    bool const mimics_drain = !address.is_grain() && holds<ExitReason::migrated>(reason);
    post_stop(address, mimics_drain ? ExitReason{ExitReason::shutdown{}} : std::move(reason));
}

void post_stop(Address address, ExitReason reason) noexcept
{
    // The marker separates earlier messages from later ones, and the signal starts the stop
    // timeout.
    post_unlimited(address, make_stop_marker(reason));
    auto signal = std::make_unique<Signal>(Signal::Kind::stop);
    signal->reason = std::move(reason);
    post_signal(address, std::move(signal));
}

void request_kill(Address address) noexcept
{
    auto signal = std::make_unique<Signal>(Signal::Kind::kill);
    signal->reason = ExitReason{ExitReason::killed{}};
    post_signal(address, std::move(signal));
}

} // namespace janus::detail
