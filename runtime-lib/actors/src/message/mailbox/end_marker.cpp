#include "message/mailbox/end_marker.hpp"

#include <utility>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "message/delivery.hpp"
#include "message/mailbox/marker.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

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

    static constexpr ReplyOperations own_operations{[](ReplySlot&, AskError) {}, &destroy, false};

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
    return cell != nullptr && cell->kind.load(std::memory_order_relaxed)->protocols != nullptr &&
           (cell->inbox.load(std::memory_order_acquire) & receiving) == 0;
}

} // namespace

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

std::uint64_t post_own_end_marker(Cell& watcher) noexcept
{
    std::unique_ptr<Signal> reached = new_reached(watcher);
    std::uint64_t const number = reached->marker;
    post_behind(address_of(watcher), address_of(watcher), std::move(reached));
    return number;
}

} // namespace janus::detail
