#include "message/mailbox/exposed_requests.hpp"

#include <algorithm>

#include "message/dead_letter.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

ExposedRequests* exposed_requests_of(Cell const& cell) noexcept
{
    return cell.owner.load(std::memory_order_relaxed) == Owner::grain
               ? cell.runtime->find<ExposedRequests>()
               : nullptr;
}

bool is_exposed_request(Cell const& receiver, Envelope const& message) noexcept
{
    ExposedRequests const* const requests =
        message.operations->is_for_runtime ? receiver.runtime->find<ExposedRequests>() : nullptr;
    return requests != nullptr && requests->includes(message);
}

// A request is counted for longer than it is in the mailbox, and the backlog is read last. The
// result may therefore be too low, but never so high that a message is lost.
Level limited_level(Cell const& cell, Level inbox) noexcept
{
    ExposedRequests* const requests = exposed_requests_of(cell);
    Level const exposed = requests != nullptr
                              ? requests->level_in(cell.generation.load(std::memory_order_relaxed))
                              : 0;
    Level const all = inbox + cell.backlog.load(std::memory_order_relaxed);
    return all - std::min(messages_of(all), messages_of(exposed)) * one_message -
           std::min(weight_of(all), weight_of(exposed));
}

// The cell in a grain's address may be one that the grain has left.
bool try_refuse_exposed_request(Address to, Envelope* message) noexcept
{
    if (to.cell == nullptr || !to.is_grain() || !is_exposed_request(*to.cell, *message) ||
        to.cell->runtime->get<ExposedRequests>().try_count(to, *message)) {
        return false;
    }
    drop_silently(message, AskError{AskError::MailboxFull{}});
    return true;
}

} // namespace janus::detail
