#include "peer/link/send_queue.hpp"

namespace janus::detail {

bool ReliableLink::resume(std::uint64_t count)
{
    if (!on_ack(count)) {
        return false;
    }
    ack_sent_ = received_;
    written_ = acked_bytes_;
    return true;
}

void ReliableLink::flush(Stream& stream)
{
    if (unwritten() + bytes_to_ack() == 0) {
        return;
    }
    std::size_t const end = bytes_.size();
    if (std::exchange(ack_sent_, received_) != received_) {
        send(Received{received_});
    }
    stream.write(std::string_view(bytes_).substr(std::exchange(written_, end)));
    bytes_.resize(end);
}

bool ReliableLink::on_ack(std::uint64_t count)
{
    if (count < dropped_ + acked_bytes_ || count - dropped_ > bytes_.size()) {
        return false;
    }
    acked_bytes_ = count - dropped_;
    written_ = std::max(written_, acked_bytes_);
    if (acked_bytes_ >= unacked_bytes()) {
        bytes_.erase(0, acked_bytes_);
        written_ -= acked_bytes_;
        dropped_ += std::exchange(acked_bytes_, 0);
    }
    if (bytes_.empty() && bytes_.capacity() > ClusterThresholds::max_idle_buffer_bytes()) {
        bytes_.shrink_to_fit();
    }
    return true;
}

void BulkLane::add(Address to, std::string frame)
{
    size_ += frame.size();
    ++receivers_[receiver_key(to)];
    waiting_.emplace_back(receiver_key(to), std::move(frame));
}

void BulkLane::feed(ReliableLink& link)
{
    auto const& [to, frame] = waiting_.front();
    std::string_view const part =
        std::string_view(frame).substr(fed_, ClusterThresholds::bulk_piece_bytes());
    link.send_framed(framed(FrameKind::piece, part));
    size_ -= part.size();
    fed_ += part.size();
    total_fed_ += part.size();
    last_piece_end_ = link.end();
    if (fed_ == frame.size()) {
        if (--receivers_[to] == 0) {
            receivers_.erase(to);
        }
        fed_ = 0;
        waiting_.pop_front();
    }
}

bool BulkLane::is_acked(SendPosition position, ReliableLink const& link) const noexcept
{
    std::uint64_t const acked = link.end() - link.unacked_bytes();
    std::uint64_t const max_in_transit = last_piece_end_ - std::min(last_piece_end_, acked);
    return position.reliable <= acked && position.bulk + max_in_transit <= total_fed_;
}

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
