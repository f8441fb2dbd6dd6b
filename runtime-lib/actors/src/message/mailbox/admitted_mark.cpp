#include "message/mailbox/admitted_mark.hpp"

#include "message/runtime.hpp"

#include "message/observation/request_trace.hpp"

namespace janus::detail {

namespace {

constexpr ReplyOperations admitted_operations{[](ReplySlot&, AskError) {},
                                              [](ReplySlot* slot) noexcept { delete slot; }, false};
constexpr ReplyOperations withdrawal_operations = admitted_operations; // differs by its address

ReplySlot& add_mark(Envelope& envelope, ReplyOperations const& operations)
{
    auto* const mark = new ReplySlot(operations);
    mark->trace = remove_trace_mark(envelope);
    mark->deadline = TimerWheel::never;
    mark->state.store(ReplySlot::answered, std::memory_order_relaxed);
    envelope.slot = reinterpret_cast<std::uintptr_t>(mark);
    return *mark;
}

} // namespace

void add_admitted_mark(Envelope& envelope)
{
    add_mark(envelope, admitted_operations);
}

ReplySlot& add_withdrawal_mark(Envelope& envelope)
{
    return add_mark(envelope, withdrawal_operations);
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
