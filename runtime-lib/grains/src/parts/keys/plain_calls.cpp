// The call keeps the original envelope, and gives the handler a decoded copy for each run.

#include "parts/keys/plain_calls.hpp"

#include <fmt/format.h>

#include <janus/detail/wire/wire_message.hpp>
#include <janus/keyed_ask.hpp>
#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "activation/incarnation.hpp"
#include "message/mailbox/receiving.hpp"
#include "parts/keys/call_queue.hpp"
#include "turn/turn_runner.hpp"

namespace janus::detail {

namespace {

// A `send` gets a request that no caller waits for, and that never times out.
SharedRequest request_of(GrainContext const& grain, Envelope const& message)
{
    if (is_ask(message)) {
        return share(*request_slot(message.slot));
    }
    SharedRequest request(new ReplySlotOf<void>);
    request->deadline = (grain.now() + max_timer_delay).millis();
    return request;
}

class PendingPlainCall final : public PendingCall {
public:
    PendingPlainCall(GrainContext const& grain, Envelope* original, bool is_atomic)
        : grain_(grain), is_atomic_(is_atomic), original_(original),
          request_(request_of(grain, *original)),
          reply_(is_ask(*original) ? request_.get() : nullptr)
    {
        ReplyFieldFinder found;
        if (WireMessage const* const wire = original->operations->wire; wire && wire->type.show) {
            wire->type.show(original->payload(), found);
        }
        ReplySlot* const in_field = found.reply != nullptr && found.reply_type->begin != nullptr
                                        ? found.reply_type->slot_of(found.reply)
                                        : nullptr;
        if (in_field == nullptr || (reply_ != nullptr && reply_ != in_field)) {
            encode();
            return;
        }
        // A `Reply` cannot be encoded, and the handler gets one of its own.
        reply_ = in_field;
        reply_type_ = found.reply_type;
        add_sender(*reply_);
        reply_type_->put(found.reply, nullptr);
        encode();
        reply_type_->put(found.reply, reply_);
    }

    CallTerms terms() const override
    {
        return {.request = request_.get(),
                .message = &message_,
                .key = none,
                .retention = {},
                .repeated_since = {},
                .ignores_key = {},
                .is_atomic = is_atomic_,
                .is_send = !is_ask(*original_)};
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
            report(*error);
        } else if (reply_ == nullptr) {
            if (grain_.deferred_claim != nullptr || !is_atomic_) {
                return; // no commit is left to wait for
            }
            std::string const text = fmt::format("{} to {}, whose commit has failed",
                                                 text_of_message(message_), grain_.text());
            current().effects->hold_reply(
                *new AfterCommit([] {}, [&node = grain_.runtime(),
                                         text] { report_dead_letter(node, "failed", text); }));
        } else if (begin_reply(*reply_)) {
            Option<AskError> const unreadable = load_reply(
                outcome.reply()->view(), reply_type_->begin(*reply_), *reply_type_->content);
            if (unreadable.is_none()) {
                return publish_reply(*reply_);
            }
            reply_->state.store(ReplySlot::open, std::memory_order_release);
            report(*unreadable);
        }
    }
    void refuse(CallRefusal) override
    {
        fail(is_atomic_ ? AskError{AskError::TransactionNotSupported{}}
                        : AskError{AskError::Restarting{}});
    }

    // `Restarting` means that the incarnation has ended before a run. The sender does not repeat
    // its message, which therefore returns to the mailbox.
    void fail(AskError const& error) override
    {
        if (holds<AskError::Restarting>(error)) {
            put_first(grain_.cell(), original_.release());
        } else {
            report(error);
        }
    }

private:
    // A message that cannot be stored stays empty, and is then refused as unreadable.
    void encode()
    {
        std::uintptr_t const slot = std::exchange(original_->slot, 0);
        try {
            message_ = store_message(*original_, SIZE_MAX);
        } catch (Panic const&) {
            message_ = {};
        }
        original_->slot = slot;
    }

    void report(AskError const& error)
    {
        if (reply_ != nullptr) {
            reply_->operations->fail(*reply_, error);
        } else {
            refuse_message(grain_, original_.release(), error);
        }
    }

    GrainContext const& grain_;
    bool const is_atomic_;
    OwnedEnvelope original_;
    SharedRequest const request_;
    ReplySlot* reply_; // null for a `send` without a `Reply`, whose error makes a dead letter
    ReplyWireType const* reply_type_ = &reply_wire_type<void>;
    StoredMessage message_;
    OwnedEnvelope loaded_;
};

} // namespace

// Like a call with a key, the message waits in the mailbox until it is next, so that admission
// control sees it.
void take_plain_call(GrainActivation& grain)
{
    Cell& cell = grain.cell();
    GrainType const& type = grain.type();
    refuse_late_writes(grain, grain.has_unstored_turns());
    if (!has_message(cell) || cell.queue->operations->is_for_runtime) {
        return;
    }
    bool const is_atomic = type.is_atomic != nullptr && type.is_atomic(type, *cell.queue);
    if (!(is_atomic || grain.is_provisional()) ||
        !grain.incarnation().scheduler().may_take(*cell.queue) ||
        cell.cold_state->full_target.cell != nullptr || grain.parts.need(PartNeed::to_reply) ||
        (is_atomic && !is_ask(*cell.queue) && grain.parts.any(&GrainPart::hold_messages))) {
        return;
    }
    Envelope* const message = std::exchange(cell.queue, cell.queue->next);
    count_out(cell, *message);
    end_probe_if_any(cell, *message);
    grain.incarnation().scheduler().count_taken_message();
    add_call(grain, std::make_unique<PendingPlainCall>(grain, message, is_atomic));
}

} // namespace janus::detail
