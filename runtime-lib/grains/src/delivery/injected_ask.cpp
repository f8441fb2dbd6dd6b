#include "delivery/injected_ask.hpp"

#include <fmt/format.h>

#include <janus/detail/message/timer.hpp>
#include <janus/detail/wire/wire_message.hpp>

#include "delivery/durable_call.hpp"
#include "delivery/stored_message.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/observation/request_trace.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

struct ReplyFieldFinder final : PartVisitor {
    void field(std::string_view, void* value, WireType const& type) override
    {
        if (type.form == WireForm::reply) {
            reply = value;
            reply_type = type.reply;
        }
    }
    bool element(void*, WireType const&) override { return true; }

    void* reply = nullptr;
    ReplyWireType const* reply_type = nullptr;
};

} // namespace

// The grain itself is the waiter, so that the reply is not held back for the commit. The deadline
// of a post is never reached, so that the handler's own asks get their whole timeout.
InjectedAsk::InjectedAsk(Cell& cell, TurnMessage message) : wants_reply_(message.wants_reply)
{
    Envelope* const envelope = message.envelope.release();
    ReplySlot* const caller = message.caller;
    OwnedTrace trace = caller != nullptr ? continue_trace(*caller) : remove_trace_mark(*envelope);
    open_slot_for(*envelope);
    slot_->trace = std::move(trace);
    wait_with(*slot_, cell);
    if (caller != nullptr) {
        caller->owners.fetch_add(1, std::memory_order_relaxed);
        caller->maybe_executed.store(true, std::memory_order_relaxed);
        slot_->parent = caller;
        slot_->deadline = caller->deadline;
    } else {
        slot_->is_post = true;
        slot_->is_sender_stalled = message.is_sender_stalled;
        slot_->deadline = now_milliseconds(cell) + max_timer_delay.millis();
    }

    envelope->generation = cell.generation.load(std::memory_order_relaxed);
    envelope->ahead = nullptr;
    if (SimulationObserver* const sim_observer = cell.runtime->sim_observer()) {
        sim_observer->overtakes(*envelope);
    }
    count_taken(cell, level_of(*envelope));
    envelope->next = cell.queue;
    cell.queue = envelope;
    set_near_end(cell, nullptr);
}

// Does what `ActorRef::ask` does, for a message whose type is known only at run time.
void InjectedAsk::open_slot_for(Envelope& message)
{
    ReplyFieldFinder found;
    if (WireType const& type = message.operations->wire->type; wants_reply_ && type.show) {
        type.show(message.payload(), found);
    }
    bool const is_acknowledged = found.reply == nullptr;
    type_ = is_acknowledged ? type_ : found.reply_type;
    slot_ = type_->create();
    begin_sending(*slot_, is_acknowledged ? 2 : 3);
    slot_->is_asked = true;
    message.slot = reinterpret_cast<std::uintptr_t>(slot_) | (is_acknowledged ? 1 : 0);
    if (!is_acknowledged) {
        type_->put(found.reply, slot_);
    }
}

TurnOutcome InjectedAsk::outcome() const
{
    AskError const* error = nullptr;
    void const* const value = slot_->has_reply() ? type_->inspect(*slot_, error) : nullptr;
    if (value == nullptr && error != nullptr) {
        return TurnOutcome::refused(*error);
    }
    if (!wants_reply_) {
        return {};
    }
    if (value == nullptr) {
        panic("P004", fmt::format("the handler of {} must reply before it returns, because the "
                                  "reply is stored with its changes; do not keep or forward the "
                                  "`Reply`",
                                  slot_->is_post ? "a `step.ask`" : "a call with a key"));
    }
    if (!slot_->is_post) {
        return TurnOutcome::replied(store_reply(value, *type_->content));
    }
    Option<Bytes> const reply = try_store_reply(value, *type_->content);
    return reply.is_some() ? TurnOutcome::replied(*reply)
                           : TurnOutcome::refused(message_too_large());
}

} // namespace janus::detail
