// Drops and reports the messages that cannot be delivered or are not handled, and fires the
// monitors on a receiver that has lost a message.

#include "message/dead_letter.hpp"

#include <string>
#include <utility>

#include <fmt/format.h>

#include <janus/detail/message/actor_traits.hpp>
#include <janus/detail/message/body.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/message.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "message/external_requests.hpp"
#include "message/observation/log.hpp"
#include "message/observation/observer.hpp"
#include "message/runtime.hpp"
#include "message/signal.hpp"
#include "observe/output.hpp"
#include "observe/recent_events.hpp"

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

void report_dead_letter(Runtime& runtime, std::string_view reason, std::string text)
{
    runtime.metrics.dead_letters.increment(reason);
    runtime.warn("dead letter: " + text);
    if (RecentEvents* const events = runtime.recent_events.load(std::memory_order_acquire)) {
        events->dropped_messages.add({std::move(text)});
    }
}

void log_for_host(Runtime* runtime, std::string const& line)
{
    if (runtime != nullptr) {
        runtime->log().write(LogLevel::error, line);
    } else {
        process_output().error("janus: " + line + '\n');
    }
}

void report_send_without_node(Address to)
{
    static std::atomic_flag has_logged_empty;
    if (to.cell == nullptr && !has_logged_empty.test_and_set()) {
        log_for_host(nullptr, "dead letter: a message was sent to an empty ActorRef");
    } else if (to.cell != nullptr && to.cell->runtime->get<ExternalRequests>().note_late_send()) {
        log_for_host(to.cell->runtime, "dead letter: a message was sent after its system stopped");
    }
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
    if (wants_acknowledgement(slot)) {
        drop_sender(*request_slot(slot));
    } else if (slot != 0) {
        drop_owner(*request_slot(slot));
    }
    now.drop_reason = outer;
}

bool is_wanted_send(Envelope const& envelope) noexcept
{
    ReplySlot const* const slot = request_slot(envelope.slot);
    return slot == nullptr || !(slot->operations->is_request || slot->is_abandoned());
}

void drop_overflow(Address to, Envelope* envelope) noexcept
{
    if (to.is_grain() && is_wanted_send(*envelope)) {
        LostMessages::report(to);
    }
    drop_undelivered(to, envelope, Delivery::full);
}

void drop_undelivered(Address to, Envelope* envelope, Delivery why) noexcept
{
    bool const full = why == Delivery::full;
    if (is_wanted_send(*envelope) && to.cell != nullptr) {
        PayloadOperations const& payload = *envelope->operations;
        char const* const gone = to.is_grain() ? "which is stopping" : "that is gone";
        report_dead_letter(
            *to.cell->runtime, full ? "full" : "gone",
            fmt::format("{} to {} {}",
                        message_text(payload.type_name, payload.case_name(envelope->payload())),
                        to.is_grain() ? name_for_log(to) + ',' : "an actor",
                        full ? "whose mailbox is full" : gone));
    }
    drop_silently(envelope,
                  full ? AskError{AskError::MailboxFull{}} : AskError{AskError::ActorDead{}});
}

void dead_letter_unmatched(std::string_view type_name, std::string_view case_name)
{
    Cell& cell = current_cell();
    Address const self = address_of(cell);
    std::string const receiver =
        self.is_grain() ? name_for_log(self) : std::string(shown_name(cell.body->name()));
    report_dead_letter(*cell.runtime, "unhandled",
                       fmt::format("{} got {}", receiver, message_text(type_name, case_name)));
    if (wants_acknowledgement(cell.request)) {
        ReplySlot& slot = *request_slot(cell.request);
        slot.operations->fail(slot, AskError{AskError::Unhandled{}});
    }
}

// -- monitors on the receiver

// The delay keeps a watcher that sends its message again at once from spinning, and merges a flood
// of losses into one signal.
constexpr Duration lost_signal_delay = milliseconds(100);

void LostMessages::report(Address receiver) noexcept
{
    if (receiver.cell == nullptr || receiver.cell->runtime->is_stopping()) {
        return;
    }
    Runtime& runtime = *receiver.cell->runtime;
    Key const key = receiver.is_grain() ? Key{nullptr, receiver.generation, 0}
                                        : Key{receiver.cell, receiver.generation, receiver.number};
    Pending* pending = nullptr;
    {
        LockGuard const guard(runtime.lost_messages.lock_);
        auto const [entry, is_new] = runtime.lost_messages.pending_.try_emplace(key);
        pending = &entry->second;
        pending->next_monitor = runtime.new_monitor();
        if (!is_new) {
            return;
        }
    }
    pending->action = &fire;
    pending->key = key;
    pending->receiver = receiver.is_grain() ? present_address(receiver) : receiver;
    auto const start = [pending, &runtime](Cell&) {
        runtime.arm(*pending, runtime.elapsed_milliseconds() + lost_signal_delay.millis());
    };
    // A timer's message can overflow a grain's mailbox under the lock of the timer wheel.
    if (receiver.is_grain()) {
        post_call(pending->receiver, make_call(start));
    } else {
        start(*receiver.cell);
    }
}

void LostMessages::fire(WheelEntry& timer) noexcept
{
    auto& pending = static_cast<Pending&>(timer);
    Runtime& runtime = *pending.receiver.cell->runtime;
    if (pending.wheel == nullptr || runtime.is_stopping()) {
        return;
    }
    auto const entry = [&] {
        LockGuard const guard(runtime.lost_messages.lock_);
        return runtime.lost_messages.pending_.extract(pending.key);
    }();
    post_signal_about(pending.receiver, Signal::Kind::lost, {}, pending.next_monitor);
}

} // namespace janus::detail
