#pragma once
// RecentWrites: what this node has lately written to the store or found there as its own: the rows
// of at least the last minute, or 32 MiB. One thread at a time uses it.

#include <map>
#include <optional>

#include <boost/unordered/unordered_flat_map.hpp>

#include "store/key_hash.hpp"

namespace janus::detail {

class RecentWrites {
public:
    struct Row {
        // A whole state, unless that is too old or too large, and what was appended since.
        std::vector<StoreWrite> writes;
        std::uint64_t owner = 0; // 0: this node has let go of it
        std::uint64_t epoch = 0;
        std::uint64_t etag = 0;

        // What brings the row as it is `now` up to date, as far as that can be done.
        std::optional<StoreWrite> missing_in(StoreRow now) const;
    };
    using Rows = std::map<StoreKey, Row>;
    static constexpr std::size_t max_write_bytes = std::size_t{16} << 20;

    void written(StoreWrite write, std::uint64_t owner);
    void found(StoreKey const& key, StoreRow const& row);
    void mark_released(StoreKey const& key);
    // Call once a minute.
    void age();
    Rows all() const;

private:
    using Generation = boost::unordered_flat_map<StoreKey, Row, StoreKeyHash>;

    Row& touch(StoreKey const& key, std::size_t bytes);

    Generation young_;
    Generation old_;
    std::size_t bytes_ = 0; // of the young, or more
};

} // namespace janus::detail
