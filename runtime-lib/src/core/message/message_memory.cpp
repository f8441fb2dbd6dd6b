#include "message/message_memory.hpp"

#include <janus/detail/message/reply_slot.hpp>

#include "message/dead_letter.hpp"
#include "message/observation/request_trace.hpp"
#include "values/memory_sampling.hpp"

namespace janus::detail {

void charge_message(Envelope* envelope)
try {
    std::size_t const mark_size = envelope->slot != 0 ? sizeof(ReplySlot) : 0;
    if (auto charge = charge_object(block_size_of(*envelope) + mark_size)) {
        attach_charge(*envelope, std::move(charge));
    }
} catch (...) {
    drop_silently(envelope, AskError{AskError::NoReply{}});
    throw;
}

} // namespace janus::detail
