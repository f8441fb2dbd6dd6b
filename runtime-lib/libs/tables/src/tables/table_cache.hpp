#pragma once
// What a grain remembers of its tables. The grain is their only writer, so a cache always shows the
// entries as the grain's code sees them, and may be dropped at any time.

#include <cstddef>
#include <list>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <string_view>

#include "observe/metric_family.hpp"
#include "seams/lock.hpp"
#include "store/tables.hpp"

namespace janus::detail {

using Entries = std::map<std::string, std::string, std::less<>>;

/// Calls `visit(element)` for the elements of a map whose keys are in the range, until it returns
/// false.
template <class Map, class Visit>
void visit_range(Map const& map, KeyRange const& keys, bool is_descending, Visit visit)
{
    if (is_descending) {
        for (auto next = map.lower_bound(keys.high);
             next != map.begin() && (--next)->first >= keys.low && visit(*next);) {
        }
    } else {
        for (auto next = map.lower_bound(keys.low);
             next != map.end() && next->first < keys.high && visit(*next); ++next) {
        }
    }
}

/// Returns about how much memory an entry or all entries take in a cache.
std::size_t cached_bytes(std::string_view key, std::string_view value);
std::size_t cached_bytes(Entries const& entries);

/// Holds some entries of one table, and knows the ranges of which it has all. Not thread-safe.
class TableCache {
public:
    Entries const& entries() const { return entries_; }
    /// Returns about how much memory the cache takes.
    std::size_t bytes() const { return bytes_; }
    /// Returns the part at the start of `keys` of which the cache has all entries, if there is one.
    /// A descending range starts at its `high` end.
    std::optional<KeyRange> known_start_of(KeyRange const& keys, bool is_descending) const;

    /// Adds all entries that the table has in a range.
    void add(KeyRange keys, Entries entries);
    /// Follows a change of the table.
    void change(std::string const& key, std::optional<std::string> const& value);
    /// Forgets whether the table has this key.
    void forget(std::string const& key);
    /// Forgets entries that take at least this much memory, or all. Each call continues in the
    /// order of the keys, so a table that grows at its end loses its oldest entries.
    void evict(std::size_t bytes);

private:
    void cut_ranges(KeyRange const& keys);
    void add_range(std::string low, std::string high);
    Entries::iterator erase_range(Entries::iterator range);

    Entries entries_;
    Entries complete_; // the `high` of each `low`; the ranges neither overlap nor touch
    std::size_t bytes_ = 0;
    std::string next_to_evict_;
};

/// Each node has one in a slot. The constructor gives the name and the meaning of each metric.
struct TableMetrics {
    explicit TableMetrics(MetricFamily::Registry& registry);

    CounterMetric<1> reads; ///< by source
    CounterMetric<0> changes;
    GaugeMetric<0> cache_bytes;
};

class GrainCache;

/// Keeps the caches of a node's grains within one budget, by dropping those that have not been used
/// for longest. Any thread may use it.
class CachePool : public std::enable_shared_from_this<CachePool> {
public:
    CachePool(TableMetrics& metrics, std::size_t max_bytes)
        : metrics_(metrics), max_bytes_(max_bytes)
    {}

    /// Drops all caches that no turn is using, and returns about how many bytes they took.
    std::size_t clear() { return shrink_to(0); }

private:
    friend GrainCache;

    std::size_t shrink_to(std::size_t bytes);

    TableMetrics& metrics_;
    std::size_t const max_bytes_;
    Lock lock_;
    std::list<GrainCache*> unused_; // the least recently used is first
    std::size_t bytes_ = 0;         // of those caches
};

/// The caches of one grain's tables. A turn takes them from the pool at their first use, and keeps
/// them until `release`, so that it needs no lock. Only the grain's turns use this class.
class GrainCache {
public:
    explicit GrainCache(CachePool& pool) : pool_(pool.shared_from_this()) {}
    GrainCache(GrainCache const&) = delete;
    GrainCache& operator=(GrainCache const&) = delete;
    ~GrainCache() { take(); }

    /// Returns the cache of a table, which is valid until any other method is called.
    TableCache& of(TableTag table);
    /// Works like `of`, but first evicts about `added` bytes if the caches would otherwise grow
    /// beyond `limit`, or beyond a grain's share of the pool.
    TableCache& with_capacity(TableTag table, std::size_t added, std::size_t limit);
    void clear();
    /// Allows the pool to drop the caches.
    void release();

private:
    friend CachePool;

    void take();
    std::size_t bytes() const;

    std::shared_ptr<CachePool> const pool_; // a grain may be destroyed after the node's slots
    std::map<TableTag, TableCache> tables_;
    bool is_taken_ = true;
    // The pool's lock guards this member, and `tables_` while the caches are not taken.
    std::optional<std::list<GrainCache*>::iterator> place_;
};

} // namespace janus::detail
