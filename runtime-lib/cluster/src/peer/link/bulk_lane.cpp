#include "peer/link/bulk_lane.hpp"

#include "peer/cluster_thresholds.hpp"

namespace janus::detail {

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

} // namespace janus::detail
