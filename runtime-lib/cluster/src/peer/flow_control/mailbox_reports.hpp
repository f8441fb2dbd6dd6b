#pragma once
// MailboxReports is the receiving side of flow control for one other node. It tells that node when
// a local mailbox to which it sends is full, and when the mailbox has capacity again. Backpressure
// is the other side. Use it only in the peer's turn.

#include <cstdint>
#include <map>
#include <vector>

#include "peer/link/send_queue.hpp"
#include "peer/peer_context.hpp"
#include "peer/peer_timer.hpp"

namespace janus::detail {

class MailboxReports {
public:
    MailboxReports(PeerContext const& context, SendQueue& queue)
        : context_(context), queue_(queue), scan_(context.cell)
    {}

    /// Reports the receiver's mailbox if it is full. `was_overfilled` means that a message from the
    /// other node has just exceeded the mailbox's limits.
    void report_if_full(Address receiver, ActorName const& name, bool was_overfilled);
    /// Counts bytes that the other node has sent beyond the limits of a reported mailbox, and
    /// returns their total since the mailbox last had capacity.
    std::size_t add_excess(Address receiver, std::size_t bytes);
    /// Returns whether `report_capacity` has anything to do.
    bool has_work() const noexcept { return !reported_.empty() && should_scan(); }
    /// Reports the mailboxes that have capacity again. If many are full, that may take a moment.
    void report_capacity()
    {
        if (has_work()) {
            scan();
        }
    }
    void on_node_lost();

private:
    struct Reported {
        Address receiver;
        ActorName name;
        MailboxFrame::State state = MailboxFrame::not_full;
        std::size_t excess_bytes = 0;
        std::vector<Address> stages = {};
    };

    static constexpr std::size_t max_stage_key_bytes = 1 << 20; // keeps a report within a frame

    bool should_scan() const noexcept;
    void scan();
    void report_stages(Reported& reported);

    PeerContext const& context_;
    SendQueue& queue_;
    std::map<std::uint64_t, Reported> reported_; // by `receiver_key`
    PeerTimer scan_;                             // runs while `reported_` is not empty
};

} // namespace janus::detail
