// A round lasts from one look through the mailbox to the next.

#include "transactions/request_shedding.hpp"

#include "activation/admission.hpp"
#include "activation/incarnation.hpp"
#include "message/runtime.hpp"
#include "transactions/handover.hpp"

namespace janus::detail {

TransactionRequest* request_in(Envelope& message)
{
    return message.operations == &payload_operations<TransactionRequest>
               ? static_cast<TransactionRequest*>(message.payload())
               : nullptr;
}

Duration half_hold_of(TransactionRequest const& request)
{
    return milliseconds(hold_limit_of(request).millis() / 2);
}

// See `HeldTurn::forward` for the deadline.
Duration useful_time_of(TransactionRequest const& request, Duration now)
{
    ReplySlot const* const slot = request.writes.reply.reply_slot();
    return slot != nullptr
               ? milliseconds(slot->deadline) - now - default_ask_timeout - half_hold_of(request)
               : Duration();
}

void RequestShedding::poll(bool has_requests)
{
    constexpr Duration min_round_time = milliseconds(50);
    if (!has_requests && grain_.cell().queue == nullptr) {
        return reset();
    }
    Duration const now = grain_.now();
    std::uint32_t const turns = grain_.incarnation().state().turns_begun;
    if (predictor_.is_in_round()) {
        if (turns == turns_before_ || now - round_began_ < min_round_time) {
            return;
        }
        predictor_.end_round(turns - turns_before_, now);
        std::uint64_t ahead = 0;
        refuse_asks_if(grain_.cell(), AskError{AskError::Overloaded{}}, [&](Envelope& message) {
            TransactionRequest const* const request = request_in(message);
            if (request == nullptr) {
                ++ahead;
                return false;
            }
            Duration const delay = predictor_.time_for(ahead + 1);
            Duration const left = useful_time_of(*request, now);
            if (delay <= left) {
                ++ahead;
                return false;
            }
            grain_.incarnation().scheduler().count_taken_message();
            grain_.runtime().overload.add(
                OverloadReport::Queue::mailbox, grain_.type().name, [&] { return grain_.text(); },
                [&] { return OverloadReport::delay_text("in its mailbox", delay, left); });
            return true;
        });
    }
    turns_before_ = turns;
    predictor_.begin_round(round_began_ = now);
}

} // namespace janus::detail
