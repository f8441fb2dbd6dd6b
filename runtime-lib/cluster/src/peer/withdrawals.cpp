#include "peer/withdrawals.hpp"

#include "message/mailbox/admitted_mark.hpp"

namespace janus::detail {

// `abandon` sets its flag and then reads `handler`. The opposite order here ensures that at least
// one side notices.
void Withdrawals::add_sent(std::uint64_t number, Address receiver, ReplySlot& slot)
{
    sent_.emplace(number, Sent{receiver, share(slot)});
    slot.handler.store(&context_.cell);
    if (slot.is_abandoned()) {
        request_scan();
    }
}

void Withdrawals::request_scan()
{
    // Scanning this many entries costs about as much as sending a message.
    constexpr std::size_t max_scanned_at_once = 64;
    if (sent_.size() <= max_scanned_at_once) {
        scan();
    } else {
        scan_.start(scan_delay(sent_.size()));
    }
}

void Withdrawals::scan_if_due()
{
    if (scan_.take_fired()) {
        scan();
    }
}

// The owners are read first, because the last handle may cancel the message just before it ends.
void Withdrawals::scan()
{
    for (auto entry = sent_.begin(); entry != sent_.end();) {
        auto const& [receiver, slot] = entry->second;
        bool const has_handles = slot->owners.load() > 1;
        bool const is_withdrawn = slot->is_abandoned();
        if (has_handles && !is_withdrawn) {
            ++entry;
            continue;
        }
        queue_.send_to(receiver, to_frame(WithdrawalFrame{entry->first, is_withdrawn}));
        entry = sent_.erase(entry);
    }
}

void Withdrawals::add_received(std::uint64_t number, Envelope& envelope)
{
    received_.emplace(number, share(add_withdrawal_mark(envelope)));
}

void Withdrawals::on_frame(WithdrawalFrame const& frame)
{
    auto const found = received_.extract(frame.message);
    if (!found.empty() && frame.is_withdrawn) {
        abandon(*found.mapped());
    }
}

void Withdrawals::sweep()
{
    scan();
    std::erase_if(received_, [](auto const& entry) { return entry.second->owners.load() == 1; });
}

void Withdrawals::on_node_lost()
{
    scan_.stop();
    sent_.clear();
    received_.clear();
}

} // namespace janus::detail
