#include "peer/link/send_queue.hpp"

#include "peer/cluster_thresholds.hpp"

namespace janus::detail {

void SendQueue::send_to(Address receiver, std::string frame)
{
    if (bulk_.takes(receiver, frame.size())) {
        bulk_.add(receiver, std::move(frame));
    } else {
        reliable_.send_framed(frame);
    }
}

void SendQueue::send_reply(std::string frame)
{
    if (frame.size() > ClusterThresholds::bulk_piece_bytes()) {
        bulk_.add(BulkLane::unordered, std::move(frame));
    } else {
        reliable_.send_framed(frame);
    }
}

void SendQueue::send_after_all(Address receiver, std::string frame)
{
    if (bulk_.size() != 0) {
        bulk_.add(receiver, std::move(frame));
    } else {
        send_to(receiver, std::move(frame));
    }
}

bool SendQueue::feed()
{
    bool const has_pieces = can_feed();
    while (can_feed()) {
        bulk_.feed(reliable_);
    }
    return has_pieces;
}

void SendQueue::keep_until_acked(std::shared_ptr<void const> token)
{
    tokens_.push_back({end(), std::move(token)});
    release_acked_tokens();
}

void SendQueue::release_acked_tokens()
{
    while (!tokens_.empty() && is_acked(tokens_.front().end)) {
        tokens_.pop_front();
    }
}

} // namespace janus::detail
