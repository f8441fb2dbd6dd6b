#pragma once
// Applies commits and claims to a row that is held in memory.

#include <algorithm>

#include <janus/store.hpp>

#include "store/view/columns.hpp"

namespace janus::detail {

/// Returns whether a blind claim takes the row, provided that no process counts as alive.
inline bool is_vacant(StoreRow const& row, FormerOwners const& former)
{
    return row.owner == 0 || std::ranges::count(former.gone, row.owner) != 0 ||
           std::ranges::count(former.if_dead, row.owner) != 0;
}

inline CommitResult commit_to(StoreRow& row, StoreWrite const& write)
{
    if (row.etag != write.expect_etag || row.epoch != write.epoch) {
        return {StoreStatus::conflict, row.etag};
    }
    row.has_state = !write.erase;
    if (write.appends) {
        row.bytes += write.bytes.str();
    } else {
        row.bytes = write.erase ? std::string() : write.bytes.str();
    }
    row.columns = columns_after(write);
    row.checksum = write.checksum;
    row.next_reminder = write.next_reminder;
    row.purge_at = row.purge_at.or_earlier(write.purge_at);
    row.write_id = write.write_id;
    row.stored_at = write.stored_at;
    row.revision = write.revision;
    return {StoreStatus::done, row.etag = write.expect_etag + 1};
}

} // namespace janus::detail
