#include "message/dead_letter.hpp"

#include <string>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/body.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/message.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

std::string message_text(std::string_view type_name, std::string_view case_name)
{
    std::string text(type_name.empty() ? "message" : type_name);
    if (!case_name.empty()) {
        text += '.';
        text += case_name;
    }
    return text;
}

void drop_silently(Envelope* envelope, AskError const& reason) noexcept
{
    Current& now = current();
    if (now.observer != nullptr) [[unlikely]] {
        now.observer->drops(*envelope);
    }
    AskError const* const outer = std::exchange(now.drop_reason, &reason);
    std::uintptr_t const slot = envelope->slot;
    envelope->operations->destroy(envelope->payload());
    free_envelope(envelope);
    if (is_acknowledged(slot)) {
        drop_sender(*request_slot(slot));
    } else if (slot != 0) {
        drop_owner(*request_slot(slot));
    }
    now.drop_reason = outer;
}

void drop_undelivered(Address to, Envelope* envelope, Delivery why) noexcept
{
    bool const full = why == Delivery::full;
    // Do not warn about a request, whose caller gets an error, or about a withdrawn message.
    ReplySlot const* const slot = request_slot(envelope->slot);
    bool const is_missed =
        slot == nullptr || !(slot->operations->is_request || slot->is_abandoned());
    if (is_missed && to.cell != nullptr) {
        to.cell->runtime->metrics.dead_letters.increment(full ? "full" : "gone");
        PayloadOperations const& payload = *envelope->operations;
        to.cell->runtime->warn(
            fmt::format("dead letter: {} to an actor {}",
                        message_text(payload.type_name, payload.case_name(envelope->payload())),
                        full ? "whose mailbox is full" : "that is gone"));
    }
    drop_silently(envelope,
                  full ? AskError{AskError::MailboxFull{}} : AskError{AskError::ActorDead{}});
}

void dead_letter_unmatched(std::string_view type_name, std::string_view case_name)
{
    Cell& cell = current_cell();
    cell.runtime->metrics.dead_letters.increment("unhandled");
    cell.runtime->warn(fmt::format("dead letter: {} got {}", shown_name(cell.body->name()),
                                   message_text(type_name, case_name)));
    if (is_acknowledged(cell.request)) {
        ReplySlot& slot = *request_slot(cell.request);
        slot.operations->fail(slot, AskError{AskError::Unhandled{}});
    }
}

} // namespace janus::detail
