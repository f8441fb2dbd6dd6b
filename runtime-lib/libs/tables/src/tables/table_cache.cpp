#include "tables/table_cache.hpp"

#include <algorithm>
#include <ranges>
#include <utility>
#include <vector>

namespace janus::detail {

namespace {

std::size_t bytes_of(Entries::value_type const& element)
{
    return cached_bytes(element.first, element.second);
}

} // namespace

std::size_t cached_bytes(std::string_view key, std::string_view value)
{
    constexpr std::size_t node_bytes = 128; // with two strings and the allocator's headers
    return node_bytes + key.size() + value.size();
}

std::size_t cached_bytes(Entries const& entries)
{
    std::size_t bytes = 0;
    for (auto const& entry : entries) {
        bytes += bytes_of(entry);
    }
    return bytes;
}

// -- one table

std::optional<KeyRange> TableCache::known_start_of(KeyRange const& keys, bool is_descending) const
{
    auto const next =
        is_descending ? complete_.lower_bound(keys.high) : complete_.upper_bound(keys.low);
    if (next == complete_.begin()) {
        return std::nullopt;
    }
    auto const& [low, high] = *std::prev(next);
    if (is_descending ? high < keys.high : high <= keys.low) {
        return std::nullopt;
    }
    return KeyRange{std::max(low, keys.low), std::min(high, keys.high)};
}

void TableCache::add(KeyRange keys, Entries entries)
{
    bytes_ += cached_bytes(entries);
    entries_.merge(entries); // leaves those that the cache already has
    bytes_ -= cached_bytes(entries);
    auto next = complete_.upper_bound(keys.low);
    if (next != complete_.begin() && std::prev(next)->second >= keys.low) {
        keys.low = (--next)->first;
    }
    for (; next != complete_.end() && next->first <= keys.high; next = erase_range(next)) {
        keys.high = std::max(keys.high, next->second);
    }
    add_range(std::move(keys.low), std::move(keys.high));
}

void TableCache::change(std::string const& key, std::optional<std::string> const& value)
{
    auto place = entries_.lower_bound(key);
    if (place != entries_.end() && place->first == key) {
        bytes_ -= bytes_of(*place);
        place = entries_.erase(place);
    }
    if (value) {
        bytes_ += bytes_of(*entries_.emplace_hint(place, key, *value));
    }
}

void TableCache::forget(std::string const& key)
{
    change(key, std::nullopt);
    cut_ranges({key, key_after(key)});
}

void TableCache::evict(std::size_t bytes)
{
    for (std::size_t const goal = bytes_ - std::min(bytes, bytes_); bytes_ > goal;) {
        auto next = entries_.lower_bound(next_to_evict_);
        for (; next != entries_.end() && bytes_ > goal; next = entries_.erase(next)) {
            bytes_ -= bytes_of(*next);
        }
        KeyRange evicted{std::exchange(next_to_evict_, {})};
        if (next != entries_.end()) {
            evicted.high = next_to_evict_ = next->first;
        }
        cut_ranges(evicted);
    }
}

void TableCache::cut_ranges(KeyRange const& keys)
{
    auto next = complete_.upper_bound(keys.low);
    if (next != complete_.begin() && std::prev(next)->second > keys.low) {
        --next;
    }
    while (next != complete_.end() && next->first < keys.high) {
        auto [low, high] = *next;
        next = erase_range(next);
        add_range(low, keys.low);
        add_range(keys.high, std::move(high));
    }
}

void TableCache::add_range(std::string low, std::string high)
{
    if (low < high) {
        bytes_ += bytes_of(*complete_.emplace(std::move(low), std::move(high)).first);
    }
}

Entries::iterator TableCache::erase_range(Entries::iterator range)
{
    bytes_ -= bytes_of(*range);
    return complete_.erase(range);
}

// -- the node

TableMetrics::TableMetrics(MetricFamily::Registry& registry)
    : reads(registry, "janus_table_reads_total",
            "Reads of tables that the cache has served, and pages that the store has.",
            {MetricLabel{"source", {"cache", "store"}}}),
      changes(registry, "janus_table_changes_total", "Entries that grains have set or removed."),
      cache_bytes(registry, "janus_table_cache_bytes", "Memory that the caches of tables take.")
{}

// The entries are freed outside the lock, which every turn with a table needs.
std::size_t CachePool::shrink_to(std::size_t bytes)
{
    std::vector<std::map<TableTag, TableCache>> dropped;
    LockGuard const guard(lock_);
    std::size_t const before = bytes_;
    for (; bytes_ > bytes; unused_.pop_front()) {
        GrainCache& cache = *unused_.front();
        bytes_ -= cache.bytes();
        dropped.push_back(std::exchange(cache.tables_, {}));
        cache.place_.reset();
    }
    metrics_.cache_bytes.set(static_cast<double>(bytes_));
    return before - bytes_;
}

// -- one grain

TableCache& GrainCache::of(TableTag table)
{
    take();
    return tables_[table];
}

// Evicting more than is added makes up for the ranges, so that the caches cannot keep growing.
TableCache& GrainCache::with_capacity(TableTag table, std::size_t added, std::size_t limit)
{
    TableCache& wanted = of(table);
    if (bytes() + added > std::min(limit, pool_->max_bytes_ / 2)) {
        auto caches = std::views::values(tables_);
        (*std::ranges::max_element(caches, {}, &TableCache::bytes))
            .evict(added + 2 * cached_bytes({}, {}));
    }
    return wanted;
}

void GrainCache::clear()
{
    take();
    tables_.clear();
}

void GrainCache::take()
{
    if (std::exchange(is_taken_, true)) {
        return;
    }
    LockGuard const guard(pool_->lock_);
    if (place_) {
        pool_->unused_.erase(*std::exchange(place_, std::nullopt));
        pool_->bytes_ -= bytes();
    }
}

void GrainCache::release()
{
    if (!std::exchange(is_taken_, false)) {
        return;
    }
    {
        LockGuard const guard(pool_->lock_);
        place_ = pool_->unused_.insert(pool_->unused_.end(), this);
        pool_->bytes_ += bytes();
    }
    pool_->shrink_to(pool_->max_bytes_);
}

std::size_t GrainCache::bytes() const
{
    std::size_t bytes = 0;
    for (auto const& [tag, table] : tables_) {
        bytes += table.bytes();
    }
    return bytes;
}

} // namespace janus::detail
