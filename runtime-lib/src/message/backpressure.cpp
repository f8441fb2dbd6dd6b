#include "message/backpressure.hpp"

#include <janus/detail/message/actor_kind.hpp>

#include "message/actor_life.hpp"
#include "message/inbox_level.hpp"
#include "message/node_directory.hpp"
#include "message/runtime.hpp"
#include "scheduler/this_thread.hpp"

namespace janus::detail {

bool has_capacity(Address address) noexcept
{
    Cell const& cell = *address.cell;
    if (is_elsewhere(address)) [[unlikely]] {
        return cell.runtime->nodes->has_room(address, false);
    }
    std::uintptr_t const word = cell.inbox.load(std::memory_order_seq_cst);
    return cell.generation.load(std::memory_order_relaxed) != address.generation ||
           (word & closed) != 0 ||
           !cell.kind.load(std::memory_order_relaxed)
                ->limits.are_exceeded_by(inbox_level(word) + one_message +
                                         cell.backlog.load(std::memory_order_relaxed));
}

bool may_pause(Cell const* sender, Address target) noexcept
{
    return sender != nullptr && sender != target.cell &&
           !sender->backpressure.load(std::memory_order_relaxed);
}

bool capacity_or_wait(Cell& sender, Address target) noexcept
{
    if (!may_pause(&sender, target) || has_capacity(target)) {
        return true;
    }
    sender.runtime->add_waiting_sender(*target.cell, sender);
    // The target may have been emptied between the look and the registration; a wake-up that comes
    // twice does no harm.
    return has_capacity(target);
}

void pause_before_next_message(Address target) noexcept
{
    Cell* const sender = this_thread().cell;
    if (may_pause(sender, target)) {
        sender->runtime->life().pause_before_next_message(*sender, target);
    }
}

void release_senders(Cell& target) noexcept
{
    // Under sanitizers a message counts before it is refused, so a mailbox may look full for a
    // moment. Who is woken for nothing waits again.
    if (JANUS_SANITIZED || target.phase.load(std::memory_order_relaxed) == Phase::dead ||
        has_capacity(address_of(target))) {
        target.runtime->release_waiting_senders(target);
    }
}

} // namespace janus::detail
