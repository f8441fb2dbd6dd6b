#pragma once
// BulkLane queues large frames, and the frames that must not overtake them. It feeds them to the
// ReliableLink in pieces, as fast as the other node acknowledges them, so that frames for other
// receivers can pass in between. It is not thread-safe.

#include <deque>
#include <map>

#include "peer/cluster_thresholds.hpp"
#include "peer/link/reliable_link.hpp"
#include "peer/peer_context.hpp"

namespace janus::detail {

/// A position in what has been queued for another node, in bytes for each of the two lanes.
struct SendPosition {
    std::uint64_t reliable = 0;
    std::uint64_t bulk = 0;
};

class BulkLane {
public:
    // The receiver under which replies are queued, and other frames that any frame may overtake.
    static constexpr Address unordered{};
    // The receiver under which the frames of `Peers::send` are queued. No actor has generation 0.
    static constexpr Address features{nullptr, 0, 1};

    bool holds(Address to) const
    {
        return !waiting_.empty() && receivers_.contains(receiver_key(to));
    }
    bool takes(Address to, std::size_t size) const
    {
        return size > ClusterThresholds::bulk_piece_bytes() || holds(to);
    }
    std::size_t size() const noexcept { return size_; }
    void add(Address to, std::string frame);

    bool can_feed(ReliableLink const& link) const noexcept
    {
        return size_ != 0 && link.unacked_bytes() < max_unacked_bytes;
    }
    // Sends the next piece.
    void feed(ReliableLink& link);

    /// Returns the position after everything that has been queued here or on `link`.
    SendPosition end(ReliableLink const& link) const noexcept
    {
        return {link.end(), total_fed_ + size_};
    }
    /// Returns whether the other node has acknowledged everything before `position`. While pieces
    /// are in transit, it may return false for a little longer than necessary.
    bool is_acked(SendPosition position, ReliableLink const& link) const noexcept;

private:
    static constexpr std::size_t max_unacked_bytes = std::size_t{1} << 20; // 16 pieces

    std::deque<std::pair<std::uint64_t, std::string>> waiting_;
    std::map<std::uint64_t, std::size_t> receivers_; // number of queued frames for each receiver
    std::size_t fed_ = 0;                            // bytes of the first frame that have been sent
    std::size_t size_ = 0;
    std::uint64_t total_fed_ = 0;
    std::uint64_t last_piece_end_ = 0; // the link's position after the last piece
};

} // namespace janus::detail
