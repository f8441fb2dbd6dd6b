#include "message/end_marker.hpp"

#include <utility>

#include <janus/detail/message/actor_kind.hpp>
#include <janus/detail/message/answer_slot.hpp>
#include <janus/detail/message/envelope.hpp>

#include "message/delivery.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

constexpr PayloadOperations no_payload{[](void*) noexcept {}, sizeof(Envelope), 0,
                                       "the end of another",
                                       [](void const*) noexcept { return std::string_view(); }};

// It travels as a message that was taken back. Mailboxes drop those anyway, so no other message
// pays for it.
struct EndMarker final : AnswerSlot {
    EndMarker(Address to, std::unique_ptr<Signal> what)
        : AnswerSlot(own_operations), watcher(to), signal(std::move(what))
    {
        abandoned.store(true, std::memory_order_relaxed);
    }

    static void destroy(AnswerSlot* slot) noexcept
    {
        std::unique_ptr<EndMarker> const marker(static_cast<EndMarker*>(slot));
        post_signal(marker->watcher, std::move(marker->signal));
    }

    static constexpr AnswerOperations own_operations{[](AnswerSlot&, AskError) {}, &destroy, false};

    Address watcher;
    std::unique_ptr<Signal> signal;
};

// The watcher gets the signal when all that is in the mailbox now has left it.
void post_behind(Address mailbox, Address watcher, std::unique_ptr<Signal> signal) noexcept
{
    auto* const envelope = ::new (allocate_block(sizeof(Envelope))) Envelope(no_payload);
    AnswerSlot* const marker = new EndMarker(watcher, std::move(signal));
    envelope->slot = reinterpret_cast<std::uintptr_t>(marker);
    post_unlimited(mailbox, envelope);
}

// Supervisors, sockets and peers take no messages, and who is parked in `receive` has none.
bool may_have_messages(Address actor) noexcept
{
    Cell const* const cell = actor.cell;
    return cell != nullptr && cell->kind.load(std::memory_order_relaxed)->protocols != nullptr &&
           (cell->inbox.load(std::memory_order_acquire) & receiving) == 0;
}

} // namespace

void post_with_end_marker(Address to, std::unique_ptr<Signal> signal) noexcept
{
    if (is_elsewhere(to) && to.is_grain()) {
        // Its messages wait in its cell on this node until the way is known.
        return post_behind(present_address(to), to, std::move(signal));
    }
    if (!may_have_messages(to)) {
        return post_signal(to, std::move(signal));
    }
    auto reached = std::make_unique<Signal>(Signal::Kind::reached);
    reached->marker = signal->marker = to.cell->runtime->new_monitor();
    post_signal(to, std::move(signal));
    post_behind(to, to, std::move(reached));
}

} // namespace janus::detail
