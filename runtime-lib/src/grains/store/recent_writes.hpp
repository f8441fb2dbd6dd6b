#pragma once
// RecentWrites remembers the rows that this node has recently written or read as their owner, so
// that it can restore them after a failover. It covers at least the last minute or the last 32 MiB,
// whichever is less. Not thread-safe.

#include <map>
#include <optional>

#include <boost/unordered/unordered_flat_map.hpp>

#include <janus/values/time_values.hpp>

#include "store/key_hash.hpp"

namespace janus::detail {

class RecentWrites {
public:
    struct Row {
        // The last snapshot, unless it is too old or too large, and the changes appended since.
        std::vector<StoreWrite> writes;
        std::uint64_t owner = 0; // 0 if this node no longer owns the row
        std::uint64_t epoch = 0;
        std::uint64_t etag = 0;
        // The row was only read, and another node may soon delete it. It must then stay deleted.
        bool is_old_remains = false;

        // Returns a write that brings the stored row `now` as far up to date as `writes` allows, or
        // nothing if none of them applies.
        std::optional<StoreWrite> missing_in(StoreRow now) const;
    };
    using Rows = std::map<StoreKey, Row>;
    static constexpr Duration aging_period = minutes(1);
    static constexpr std::size_t max_write_bytes = std::size_t{16} << 20;

    void written(StoreWrite write, std::uint64_t owner);
    void found(StoreKey const& key, StoreRow const& row);
    // Like `found`, for a row without fields that is so old that every standby has it.
    void found_old_remains(StoreKey const& key, StoreRow const& row);
    void forget(StoreKey const& key);
    void mark_released(StoreKey const& key);
    // Forgets the rows that were not used since the previous call. Call it every `aging_period`.
    void age();
    bool contains(StoreKey const& key) const { return young_.contains(key) || old_.contains(key); }
    Rows all() const;

private:
    using Generation = boost::unordered_flat_map<StoreKey, Row, SeededStoreKeyHash>;

    Row& touch(StoreKey const& key, std::size_t bytes);

    Generation young_;
    Generation old_;
    std::size_t bytes_ = 0; // an upper bound on the size of young_
};

} // namespace janus::detail
