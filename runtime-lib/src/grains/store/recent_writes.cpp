#include "store/recent_writes.hpp"

#include <utility>

#include "store/memory_row.hpp"
#include "store/purging.hpp"

namespace janus::detail {

namespace {

StoreWrite write_leading_to(StoreKey key, StoreRow row)
{
    return {.key = std::move(key),
            .expect_etag = row.etag - 1,
            .epoch = row.epoch,
            .write_id = row.write_id,
            .stored_at = row.stored_at,
            .revision = row.revision,
            .next_reminder = row.next_reminder,
            .erase = !row.has_state,
            .checksum = row.checksum,
            .bytes = std::move(row.bytes),
            .restores = true,
            .columns = std::move(row.columns),
            .purge_at = purge_at_once};
}

std::size_t payload_size(StoreWrite const& write)
{
    return write.bytes.size() + write.columns.indexed.size() + write.columns.plain.size();
}

} // namespace

std::optional<StoreWrite> RecentWrites::Row::missing_in(StoreRow now) const
{
    if (is_old_remains) {
        return std::nullopt;
    }
    std::uint64_t const before = now.etag;
    for (StoreWrite write : writes) {
        now.epoch = write.epoch;
        write.restores = !write.appends; // a change applies only to the exact state it was made for
        commit_to(now, write);
    }
    return now.etag == before ? std::nullopt
                              : std::optional(write_leading_to(writes.back().key, std::move(now)));
}

RecentWrites::Row& RecentWrites::touch(StoreKey const& key, std::size_t bytes)
{
    if (bytes_ > 2 * max_write_bytes) {
        age();
    }
    bytes_ += bytes + sizeof(StoreWrite) + key.key.size();
    if (auto const known = old_.find(key); known != old_.end()) {
        Row& row = young_[key] = std::move(known->second);
        old_.erase(known);
        std::size_t size = 0;
        for (StoreWrite const& write : row.writes) {
            size += payload_size(write) + sizeof(StoreWrite);
        }
        if (auto& writes = row.writes; size > max_write_bytes) {
            writes.erase(writes.begin(), writes.begin() + (std::ssize(writes) + 1) / 2);
        }
        bytes_ += std::min(size, max_write_bytes);
        return row;
    }
    return young_[key];
}

void RecentWrites::written(StoreWrite write, std::uint64_t owner)
{
    bool const is_kept = write.bytes.size() <= max_write_bytes;
    Row& row = touch(write.key, is_kept ? payload_size(write) : 0);
    row.owner = owner;
    row.is_old_remains = false;
    row.epoch = write.epoch;
    row.etag = write.expect_etag + 1;
    if (is_kept && !write.appends) {
        row.writes.clear();
    }
    if (is_kept) {
        row.writes.push_back(std::move(write));
    }
}

void RecentWrites::found(StoreKey const& key, StoreRow const& row)
{
    Row& known = touch(key, 0);
    if (known.is_old_remains) {
        known = {}; // the etag may have started again
    }
    known.owner = row.owner;
    known.epoch = row.epoch;
    if (row.etag > known.etag && row.bytes.size() <= max_write_bytes) {
        return written(write_leading_to(key, row), row.owner);
    }
    known.etag = std::max(known.etag, row.etag);
}

void RecentWrites::found_old_remains(StoreKey const& key, StoreRow const& row)
{
    found(key, row);
    young_[key].is_old_remains = true;
}

void RecentWrites::forget(StoreKey const& key)
{
    young_.erase(key);
    old_.erase(key);
}

void RecentWrites::mark_released(StoreKey const& key)
{
    for (Generation* const rows : {&young_, &old_}) {
        if (auto const known = rows->find(key); known != rows->end()) {
            known->second.owner = 0;
        }
    }
}

void RecentWrites::age()
{
    old_ = std::exchange(young_, {});
    bytes_ = 0;
}

RecentWrites::Rows RecentWrites::all() const
{
    Rows rows(young_.begin(), young_.end());
    rows.insert(old_.begin(), old_.end());
    return rows;
}

} // namespace janus::detail
