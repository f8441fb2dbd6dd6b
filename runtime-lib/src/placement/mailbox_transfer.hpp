#pragma once
// MailboxTransfer collects the mailbox of a grain that is migrating to this node. Its messages are
// older than any that wait for the grain here, so they are queued first. A drain of this node waits
// while the transfer exists. Use it only in the grain's turns.

#include "message/inbox_level.hpp"
#include "placement/route_context.hpp"

namespace janus::detail {

class MailboxTransfer {
public:
    // `epoch` is the row's epoch under the previous host.
    MailboxTransfer(RouteContext& context, std::uint64_t epoch) : context_(context), epoch_(epoch)
    {}

    void add(OwnedEnvelope message) { messages_.push_back(std::move(message)); }
    // Does nothing if the grain had another host in between, where it may have handled newer
    // messages.
    void put_into_mailbox(std::uint64_t epoch)
    {
        Cell& cell = context_.cell;
        for (; epoch == epoch_ + 1 && !messages_.empty(); messages_.pop_back()) {
            Envelope* const envelope = messages_.back().release();
            envelope->generation = address_of(cell).generation;
            count_in(cell, *envelope);
            count_taken(cell, level_of(*envelope));
            envelope->next = std::exchange(cell.queue, envelope);
        }
    }

private:
    RouteContext& context_;
    std::uint64_t const epoch_;
    std::shared_ptr<void const> const token_ = context_.placement.migrations;
    std::vector<OwnedEnvelope> messages_;
};

} // namespace janus::detail
