#include "message/mailbox/admitted_mark.hpp"

#include "message/runtime.hpp"

#include "message/observation/request_trace.hpp"

namespace janus::detail {

namespace {

constexpr ReplyOperations admitted_operations{[](ReplySlot&, AskError) {},
                                              [](ReplySlot* slot) noexcept { delete slot; }, false};

} // namespace

void add_admitted_mark(Envelope& envelope)
{
    auto* const mark = new ReplySlot(admitted_operations);
    mark->trace = remove_trace_mark(envelope);
    mark->deadline = TimerWheel::never;
    mark->state.store(ReplySlot::answered, std::memory_order_relaxed);
    envelope.slot = reinterpret_cast<std::uintptr_t>(mark);
}

void remove_admitted_mark(Envelope& envelope) noexcept
{
    if (ReplySlot* const slot = request_slot(envelope.slot); slot && is_admitted_mark(*slot)) {
        envelope.slot = 0;
        drop_owner(*slot);
    }
}

bool is_admitted_mark(ReplySlot const& slot) noexcept
{
    return slot.operations == &admitted_operations;
}

} // namespace janus::detail
