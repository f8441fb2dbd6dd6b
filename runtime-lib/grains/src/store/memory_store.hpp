#pragma once
// The store that holds its rows in memory, and its rules for claims and commits.

#include <cstdint>
#include <map>
#include <memory>

#include <janus/store.hpp>

#include "store/memory_tables.hpp"
#include "store/store_engine.hpp"
#include "store/view/columns.hpp"

namespace janus::detail {

/// Applies the write to the row, or returns `conflict` if the etag or the epoch differs.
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

/// MemoryRows holds rows in memory, for `--store memory` and for the store that simulated nodes
/// share. It assumes that every former owner of a row is dead. Any thread may use it.
class MemoryRows {
public:
    MemoryRows();

    /// Returns a store through which `owner`, which must not be 0, uses the rows.
    std::unique_ptr<Store> open(std::uint64_t owner) const;
    /// Returns the rows without locking. Only a simulation, which has one thread, may call this.
    std::map<StoreKey, StoreRow>& all();
    /// Returns the entries of tables in the same way.
    MemoryTables& tables();
    /// Replaces the unique indexes with those of `other`. Only a simulation may call this.
    void copy_unique_indexes(MemoryRows const& other);

private:
    class View;
    struct Table;

    std::shared_ptr<Table> table_;
};

} // namespace janus::detail
