#pragma once
// Ends a wait before its condition is met. Only the turn of the waiting cell calls these functions.

#include <janus/detail/message/reply_slot.hpp>

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/call_chain.hpp"

namespace janus::detail {

/// Returns whether the caller of the request being handled has abandoned it, before the reply.
inline bool is_request_abandoned(Cell& cell) noexcept
{
    if ((cell.cold_state != nullptr && cell.cold_state->shields > 0) ||
        cell.phase.load(std::memory_order_relaxed) == Phase::starting) {
        return false;
    }
    ReplySlot* const slot = served_request(cell);
    if (slot == nullptr || has_reply(*slot)) {
        return false;
    }
    // The caller sets `abandoned` and then reads `handler`. Using the opposite order here ensures
    // that at least one side sees the other's write.
    slot->handler.exchange(&cell, std::memory_order_seq_cst);
    return slot->is_abandoned();
}

/// Lets the behaviour continue although its condition is not met.
inline Turn interrupt_wait(Cell& cell)
{
    cell.waiter = nullptr;
    return Turn::continues;
}

} // namespace janus::detail
