// ReliableLink keeps one buffer of unacknowledged bytes, and SendQueue decides which frames enter
// it directly.

#include "peer/link/send_queue.hpp"

#include "values/assertion.hpp"

namespace janus::detail {

// -- ReliableLink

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

// -- SendQueue

void SendQueue::add_to_bulk(Address to, BulkLane::Entry frame)
{
    auto const* const lazy = std::get_if<LazyFrame>(&frame);
    bulk_.size += lazy != nullptr ? lazy->size : std::get<std::string>(frame).size();
    ++bulk_.receivers[receiver_key(to)];
    bulk_.waiting.emplace_back(receiver_key(to), std::move(frame));
}

void SendQueue::feed_piece()
{
    auto& [to, entry] = bulk_.waiting.front();
    if (auto const* const lazy = std::get_if<LazyFrame>(&entry)) {
        std::string made = lazy->make();
        JANUS_ASSERT(made.size() == lazy->size);
        entry = std::move(made);
    }
    std::string const& frame = std::get<std::string>(entry);
    std::string_view const part =
        std::string_view(frame).substr(bulk_.fed, ClusterThresholds::bulk_piece_bytes());
    reliable_.send_framed(framed(FrameKind::piece, part));
    bulk_.size -= part.size();
    bulk_.fed += part.size();
    bulk_.total_fed += part.size();
    bulk_.last_piece_end = reliable_.end();
    if (bulk_.fed == frame.size()) {
        if (--bulk_.receivers[to] == 0) {
            bulk_.receivers.erase(to);
        }
        bulk_.fed = 0;
        bulk_.waiting.pop_front();
    }
}

bool SendQueue::is_acked(SendPosition position) const noexcept
{
    std::uint64_t const acked = reliable_.end() - reliable_.unacked_bytes();
    std::uint64_t const max_in_transit =
        bulk_.last_piece_end - std::min(bulk_.last_piece_end, acked);
    return position.reliable <= acked && position.bulk + max_in_transit <= bulk_.total_fed;
}

void SendQueue::send_to(Address receiver, std::string frame)
{
    if (needs_bulk_lane(receiver, frame.size())) {
        add_to_bulk(receiver, std::move(frame));
    } else {
        reliable_.send_framed(frame);
    }
}

void SendQueue::send_reply(std::string frame)
{
    if (frame.size() > ClusterThresholds::bulk_piece_bytes()) {
        add_to_bulk(BulkLane::unordered, std::move(frame));
    } else {
        reliable_.send_framed(frame);
    }
}

void SendQueue::send_after_all(Address receiver, std::string frame)
{
    if (bulk_.size != 0) {
        add_to_bulk(receiver, std::move(frame));
    } else {
        send_to(receiver, std::move(frame));
    }
}

bool SendQueue::feed()
{
    bool const has_pieces = can_feed();
    while (can_feed()) {
        feed_piece();
    }
    if (has_pieces && !tokens_.empty()) {
        reliable_.request_ack();
    }
    return has_pieces;
}

void SendQueue::keep_until_acked(std::shared_ptr<void const> token)
{
    tokens_.push_back({end(), std::move(token)});
    release_acked_tokens();
    if (!tokens_.empty()) {
        reliable_.request_ack();
    }
}

void SendQueue::release_acked_tokens()
{
    while (!tokens_.empty() && is_acked(tokens_.front().end)) {
        tokens_.pop_front();
    }
}

} // namespace janus::detail
