#pragma once
// Withdrawals lets `timer.cancel()` reach a message that has left for another node. The sender
// numbers such a message and keeps its slot, until the program has cancelled it or has dropped its
// handles. The receiver gives the message a slot of its own, which a mailbox treats like that of a
// local timer, and which is followed in the same way if the message is forwarded. Use it only in
// the peer's turn.

#include <cstdint>
#include <map>

#include "message/shared_request.hpp"
#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "peer/peer_timer.hpp"

namespace janus::detail {

class Withdrawals {
public:
    Withdrawals(PeerContext const& context, SendQueue& queue) : context_(context), queue_(queue) {}

    /// Returns whether the slot belongs to a one-way message that can still be withdrawn.
    static bool is_withdrawable(ReplySlot const& slot) noexcept
    {
        return !slot.operations->is_request && slot.owners.load() > 1;
    }

    // -- messages from this node
    /// Watches the slot of a message that has been queued for `receiver`.
    void add_sent(std::uint64_t number, Address receiver, ReplySlot& slot);
    /// Looks for withdrawn messages at once, or after a short time if there are many to look at.
    void request_scan();

    // -- messages from the other node
    /// Makes a one-way message that has just been decoded withdrawable.
    void add_received(std::uint64_t number, Envelope& envelope);
    void on_frame(WithdrawalFrame const& frame);
    std::size_t received_count() const noexcept { return received_.size(); }

    bool has_work() const noexcept { return scan_.has_fired(); }
    void scan_if_due();
    /// Forgets the messages that have been handled or can no longer be withdrawn. Call it about
    /// once a second.
    void sweep();
    void on_node_lost();

private:
    struct Sent {
        Address receiver;
        SharedRequest slot;
    };

    void scan();

    PeerContext const& context_;
    SendQueue& queue_;
    std::map<std::uint64_t, Sent> sent_;              // by number
    std::map<std::uint64_t, SharedRequest> received_; // by number
    PeerTimer scan_{context_.cell};
};

} // namespace janus::detail
