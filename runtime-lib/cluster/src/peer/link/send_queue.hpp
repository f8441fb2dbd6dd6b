#pragma once
// SendQueue holds the frames for another node until that node has acknowledged them. It chooses
// between two lanes: most frames go straight to the ReliableLink, while large frames, and those
// that must not overtake them, pass through the BulkLane. Use it only in the peer's turn.

#include <deque>
#include <memory>
#include <string>
#include <utility>

#include "peer/link/bulk_lane.hpp"
#include "peer/link/reliable_link.hpp"

namespace janus::detail {

class SendQueue {
public:
    /// Queues a small frame, which may overtake the frames in the bulk lane.
    template <class F> void send(F const& frame) { reliable_.send(frame); }
    /// Queues a frame after all earlier frames for the same receiver.
    void send_to(Address receiver, std::string frame);
    /// Queues a reply. Replies have no order among themselves.
    void send_reply(std::string frame);
    /// Works like `send_to`, but the frame overtakes no other frame. Every report of an actor's end
    /// needs that, because the actor's last messages and replies may have any receiver.
    void send_after_all(Address receiver, std::string frame);
    /// Returns whether a frame of this size for `receiver` must pass through the bulk lane.
    bool needs_bulk_lane(Address receiver, std::size_t size) const
    {
        return bulk_.takes(receiver, size);
    }
    ReliableLink& reliable() noexcept { return reliable_; }

    bool can_feed() const noexcept { return bulk_.can_feed(reliable_); }
    /// Moves pieces from the bulk lane to the reliable link, and returns whether there were any.
    bool feed();

    std::size_t unacked_bytes() const noexcept { return reliable_.unacked_bytes() + bulk_.size(); }
    /// Returns the position after everything that has been queued.
    SendPosition end() const noexcept { return bulk_.end(reliable_); }
    bool is_acked(SendPosition position) const noexcept
    {
        return bulk_.is_acked(position, reliable_);
    }
    /// Keeps `token` until everything that has been queued so far is acknowledged.
    void keep_until_acked(std::shared_ptr<void const> token);
    void release_acked_tokens();

private:
    struct Token {
        SendPosition end;
        std::shared_ptr<void const> token;
    };

    ReliableLink reliable_;
    BulkLane bulk_;
    std::deque<Token> tokens_; // the oldest first
};

} // namespace janus::detail
