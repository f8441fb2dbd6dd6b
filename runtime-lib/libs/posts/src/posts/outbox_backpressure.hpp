#pragma once
// OutboxBackpressure keeps new work away from a grain whose outbox is full. It holds or refuses
// only the kinds of messages whose handlers have been seen to post.
//
// The receivers that could empty the outbox may themselves be waiting for this grain. The rule of
// message/mailbox/backpressure.hpp therefore applies here too. When deliveries stall while senders
// wait for the mailbox, the grain works off half of it, and its receivers do not begin to pause
// until the outbox has capacity again. Only the grain's turns use this class.

#include <bitset>
#include <optional>

#include "message/countdown.hpp"
#include "posts/post_sequence.hpp"

namespace janus::detail {

class OutboxBackpressure {
public:
    /// All arguments must outlive this object.
    OutboxBackpressure(GrainContext const& grain, PostState const& state,
                       DeliveryProgress& progress)
        : grain_(grain), state_(state), progress_(progress)
    {}

    /// Reports that the running turn has added a post. Panics if the outbox is far too large.
    void on_post();
    void on_message_end();
    /// These two implement the methods of `GrainPart`.
    bool refuses(Envelope& message, ReplySlot const& request) const;
    bool hold_messages();

private:
    // This exists while the outbox is full.
    struct Congestion {
        std::uint32_t allowance = 0;    // how many more messages may pass all the same
        std::uint64_t acknowledged = 0; // the count of DeliveryProgress at `progress_at`
        Duration progress_at;
        bool has_progressed = true; // since the last stall
        std::uint32_t stalls = 0;   // in a row, after which the outbox has not become shorter
        std::int64_t length_at_stall = 0;
        std::optional<Countdown> poll;
    };

    bool may_post(Envelope& message) const;
    bool has_reserve_for(ReplySlot const& request) const;
    void serve_asks_behind_send();
    void resolve_stall();

    GrainContext const& grain_;
    PostState const& state_;
    DeliveryProgress& progress_;
    std::bitset<max_message_number + 1> posting_messages_; // by `message_number`
    std::unique_ptr<Congestion> congestion_;
};

} // namespace janus::detail
