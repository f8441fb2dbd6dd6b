// Implements `ask_with_key` for actors and for other threads. Both use `repeat_call`.

#include <janus/detail/actor/cancellation.hpp>
#include <janus/detail/node/run_on.hpp>
#include <janus/keyed_ask.hpp>
#include <janus/spawn.hpp>

#include "actor/activation.hpp"
#include "delivery/stored_message.hpp"
#include "message/call_chain.hpp"
#include "message/runtime.hpp"
#include "parts/keys/keyed_ask.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

namespace {

// A migration costs the call little time, and a new host is noticed within half a second.
constexpr Duration min_keyed_backoff = milliseconds(10);
constexpr Duration max_keyed_backoff = milliseconds(500);

// `Restarting` means that the activation has ended before the call's turn, or between two runs of
// a transaction.
bool is_worth_repeating(AskError const& error)
{
    return which(error) == AskError::Case::NodeLost ||
           which(error) == AskError::Case::StorageFailed ||
           which(error) == AskError::Case::Restarting;
}

// An earlier error that leaves the outcome open outranks the last one. `Restarting` does not tell
// the caller why the call has failed, so it passes only its doubt on.
AskError final_error(Option<AskError> const& uncertain, AskError last)
{
    if (uncertain.is_some() && holds<AskError::Restarting>(*uncertain)) {
        last.set_maybe_executed();
        return last;
    }
    return uncertain.unwrap_or(last);
}

// Asks until the grain has an outcome, an error is final, or the timeout has passed.
Task<Result<Bytes>> repeat_call(ActorRef<KeyedCall> grain, KeyedCall call, Duration timeout)
{
    // This is an error and not a panic, because a client may have chosen the size.
    if (call.message.bytes.view().size() > max_stored_message_bytes) {
        co_return AskError{AskError::Failed{String("MessageTooLarge")}};
    }
    Runtime& runtime = current_runtime();
    if (KeyObserver* const observer = runtime.find<KeyObserver>();
        observer != nullptr && grain.address().is_grain()) {
        observer->on_call(grain.address(), call.key, call.message);
    }
    Duration const deadline = milliseconds(request_deadline(current_cell(), timeout));
    auto const time_left = [&] { return deadline - milliseconds(runtime.elapsed_milliseconds()); };
    Option<AskError> uncertain; // the error of the last attempt that may have run
    for (RetryBackoff backoff(min_keyed_backoff, max_keyed_backoff);;) {
        auto asking = grain.ask(call, time_left());
        Result<TurnOutcome> reply = co_await asking;
        if (reply.is_ok()) {
            if (reply->refusal() == nullptr) {
                co_return reply->reply() != nullptr ? *reply->reply() : Bytes();
            }
            AskError const error = *reply->refusal();
            if (error.maybe_executed()) {
                co_return error;
            }
            // A handler that has had no effect can also ask for a repetition.
            if (!holds<AskError::Restarting>(error)) {
                co_return final_error(uncertain, error);
            }
            reply = Result<TurnOutcome>(error);
        }
        if (reply.error().maybe_executed()) {
            uncertain = reply.error();
        }
        call.has_lost_node |= which(reply.error()) == AskError::Case::NodeLost;
        Duration const delay = backoff.next(runtime.random());
        if (!is_worth_repeating(reply.error()) || time_left() <= backoff.last()) {
            co_return final_error(uncertain, reply.error());
        }
        try {
            auto pause = sleep(delay);
            co_await pause;
        } catch (Cancelled const&) {
            co_return AskError{AskError::Cancelled{}};
        }
    }
}

// Encodes the message and frees its envelope.
KeyedCall make_keyed_call(Address grain, Envelope* message, String key)
{
    OwnedEnvelope const owned(message);
    if (grain.cell != nullptr && !grain.is_grain()) {
        panic("P004", "only a grain can be asked with a key, because a plain actor stores nothing");
    }
    note_outgoing(*message);
    return {std::move(key), store_message(*message, SIZE_MAX)};
}

// Repeats the call for a thread that runs no actor. The attempts are nested in the request of that
// thread, so that they inherit its deadline and are cancelled when the thread abandons it.
Behaviour call_for_thread(ActorRef<KeyedCall> grain, KeyedCall call, Duration timeout,
                          Reply<Bytes> reply)
{
    RequestShare(reply.reply_slot()).give_to(current_cell());
    Task<Result<Bytes>> calling = repeat_call(grain, std::move(call), timeout);
    Result<Bytes> const outcome = co_await calling;
    if (outcome.is_ok()) {
        reply.send(*outcome);
    } else {
        ReplySlotOf<Bytes>::fail(*reply.reply_slot(), outcome.error());
    }
}

} // namespace

Task<Result<Bytes>> call_with_key(Address grain, Envelope* message, String key, Duration timeout)
{
    return repeat_call(ActorRef<KeyedCall>(grain), make_keyed_call(grain, message, std::move(key)),
                       timeout);
}

void post_call_with_key(std::shared_ptr<RequestFor<Bytes>> const& request, Address grain,
                        Envelope* message, String key, Duration timeout)
{
    KeyedCall call = make_keyed_call(grain, message, std::move(key));
    if (!ExternalRequest::try_begin(request, grain, timeout)) {
        return;
    }
    Runtime& runtime = *grain.cell->runtime;
    ReplySlot& slot = *request->slot;
    if (runtime.is_stopping()) {
        ReplySlotOf<Bytes>::fail(slot, AskError{AskError::ActorDead{}});
        return;
    }
    begin_sending(slot, 2); // The owners are the caller and the `Reply`.
    start_function(runtime,
                   call_for_thread(ActorRef<KeyedCall>(grain), std::move(call), timeout,
                                   Reply<Bytes>::adopt(&slot)),
                   true);
}

} // namespace janus::detail
