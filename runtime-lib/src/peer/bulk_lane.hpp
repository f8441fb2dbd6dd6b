#pragma once
// BulkLane queues large frames, and the frames that must not overtake them. It feeds them to the
// ReliableLink in pieces, as fast as the other node acknowledges them, so that frames for other
// receivers can pass in between. It is not thread-safe.

#include <deque>
#include <map>

#include "peer/reliable_link.hpp"

namespace janus::detail {

class BulkLane {
public:
    static constexpr std::size_t piece = std::size_t{64} << 10;
    // The receiver under which replies are queued, because their real receiver is unknown.
    static constexpr Address caller{};

    bool holds(Address to) const { return !waiting_.empty() && receivers_.contains(key_of(to)); }
    bool takes(Address to, std::size_t size) const { return size > piece || holds(to); }
    std::size_t size() const noexcept { return size_; }
    void add(Address to, std::string frame);

    bool can_feed(ReliableLink const& link) const noexcept
    {
        return size_ != 0 && link.unacked_bytes() < 16 * piece;
    }
    // Sends the next piece.
    void feed(ReliableLink& link);

private:
    using Key = std::pair<std::uint32_t, std::uint32_t>;
    static Key key_of(Address to) { return {to.generation, to.is_grain() ? 0 : to.number}; }

    std::deque<std::pair<Key, std::string>> waiting_;
    std::map<Key, std::size_t> receivers_; // number of queued frames for each receiver
    std::size_t fed_ = 0;                  // bytes of the first frame that have been sent
    std::size_t size_ = 0;
};

} // namespace janus::detail
