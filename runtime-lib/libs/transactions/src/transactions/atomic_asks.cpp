// The call keeps the caller's envelope, and gives the handler a decoded copy for each run.

#include "transactions/atomic_asks.hpp"

#include <janus/detail/wire/wire_message.hpp>
#include <janus/keyed_ask.hpp>
#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "activation/incarnation.hpp"
#include "message/delivery.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "parts/keys/call_queue.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

namespace {

class PendingAtomicAsk final : public PendingCall {
public:
    PendingAtomicAsk(GrainContext const& grain, OwnedEnvelope ask)
        : grain_(grain), ask_(std::move(ask)), request_(*request_slot(ask_->slot))
    {
        ReplyFieldFinder found;
        if (WireMessage const* const wire = ask_->operations->wire; wire && wire->type.show) {
            wire->type.show(ask_->payload(), found);
        }
        if (wants_acknowledgement(ask_->slot)) {
            encode();
        } else if (found.reply != nullptr && found.reply_type->begin != nullptr &&
                   found.reply_type->slot_of(found.reply) == &request_) {
            // A `Reply` cannot be encoded, and the handler gets one of its own.
            reply_type_ = found.reply_type;
            add_sender(request_);
            reply_type_->put(found.reply, nullptr);
            encode();
            reply_type_->put(found.reply, &request_);
        }
    }

    CallTerms terms() const override
    {
        return {.request = &request_,
                .message = &message_,
                .key = none,
                .retention = {},
                .repeated_since = {},
                .ignores_key = {}};
    }
    Envelope* load() override
    {
        if (loaded_ == nullptr) {
            loaded_ = load_message(grain_.runtime(), message_, protocols_of(*grain_.type().kind))
                          .envelope;
        }
        return loaded_.get();
    }
    bool try_admit() override { return true; }
    OwnedEnvelope take_message() override { return std::move(loaded_); }
    void store(ReplyState&, CallKey const&, StoredReply) override {}

    void reply(TurnOutcome outcome) override
    {
        if (AskError const* const error = outcome.refusal()) {
            request_.operations->fail(request_, *error);
        } else if (begin_reply(request_)) {
            Option<AskError> const unreadable = load_reply(
                outcome.reply()->view(), reply_type_->begin(request_), *reply_type_->content);
            if (unreadable.is_none()) {
                return publish_reply(request_);
            }
            request_.state.store(ReplySlot::open, std::memory_order_release);
            request_.operations->fail(request_, *unreadable);
        }
    }
    void refuse(CallRefusal) override { fail(AskError{AskError::TransactionNotSupported{}}); }

    // `Restarting` means that the incarnation has ended between two runs. A plain ask is not
    // repeated by its caller, so it returns to the mailbox.
    void fail(AskError const& error) override
    {
        if (holds<AskError::Restarting>(error)) {
            post_unlimited(address_of(grain_.cell()), ask_.release());
        } else {
            request_.operations->fail(request_, error);
        }
    }

private:
    // A message that cannot be stored stays empty, and is then refused as unreadable.
    void encode()
    {
        std::uintptr_t const slot = std::exchange(ask_->slot, 0);
        try {
            message_ = store_message(*ask_, SIZE_MAX);
        } catch (Panic const&) {
            message_ = {};
        }
        ask_->slot = slot;
    }

    GrainContext const& grain_;
    OwnedEnvelope ask_;
    ReplySlot& request_;
    ReplyWireType const* reply_type_ = &reply_wire_type<void>;
    StoredMessage message_;
    OwnedEnvelope loaded_;
};

} // namespace

// Like a call with a key, the ask waits in the mailbox until it is next, so that admission control
// sees it.
void take_atomic_ask(GrainActivation& grain)
{
    Cell& cell = grain.cell();
    refuse_late_writes(grain, grain.has_unstored_turns());
    if (!has_message(cell) || !is_atomic_message(grain.type(), *cell.queue) ||
        cell.cold_state->full_target.cell != nullptr || grain.parts.need(PartNeed::to_reply)) {
        return;
    }
    Envelope* const message = std::exchange(cell.queue, cell.queue->next);
    count_out(cell, *message);
    end_probe_if_any(cell, *message);
    grain.incarnation().scheduler().count_taken_message();
    if (is_ask(*message)) {
        add_call(grain, std::make_unique<PendingAtomicAsk>(grain, OwnedEnvelope(message)));
    } else { // repeating its turn would break the order of sends
        refuse_message(grain, message, AskError{AskError::TransactionNotSupported{}});
    }
}

} // namespace janus::detail
