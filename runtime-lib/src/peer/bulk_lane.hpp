#pragma once
// BulkLane: large frames, and those that must not overtake them. They go into the session in
// pieces, as fast as the other side confirms, so that frames for other receivers pass in between.
// One thread at a time uses it.

#include <deque>
#include <map>

#include "peer/reliable_link.hpp"

namespace janus::detail {

class BulkLane {
public:
    static constexpr std::size_t piece = std::size_t{64} << 10;
    // An answer does not know its receiver.
    static constexpr Address caller{};

    bool holds(Address to) const { return !waiting_.empty() && receivers_.contains(key_of(to)); }
    bool takes(Address to, std::size_t size) const { return size > piece || holds(to); }
    std::size_t size() const noexcept { return size_; }
    void add(Address to, std::string frame);

    bool can_feed(ReliableLink const& link) const noexcept
    {
        return size_ != 0 && link.unacked_bytes() < 16 * piece;
    }
    // One piece.
    void feed(ReliableLink& link);

private:
    using Key = std::pair<std::uint32_t, std::uint32_t>;
    static Key key_of(Address to) { return {to.generation, to.is_grain() ? 0 : to.number}; }

    std::deque<std::pair<Key, std::string>> waiting_;
    std::map<Key, std::size_t> receivers_; // with the number of their frames
    std::size_t fed_ = 0;                  // of the first
    std::size_t size_ = 0;
};

} // namespace janus::detail
