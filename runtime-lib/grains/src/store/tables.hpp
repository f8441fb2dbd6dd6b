#pragma once
// What `Table` needs from a store. A store treats keys and values as bytes, and orders keys as
// `std::string` does. See docs/internals/tables.md.

#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <janus/store.hpp>

namespace janus::detail {

/// Identifies a table among those of its grain. It is the tag of the table's field.
using TableTag = std::uint32_t;

/// Maps each changed key to its new value, or to nothing if the entry is removed.
using EntryChanges = std::map<std::string, std::optional<std::string>, std::less<>>;

/// What one commit does to one table. The first change of a table creates it.
struct TableChange {
    bool clears = false; ///< Retires the table's entries before `entries` is applied.
    EntryChanges entries = {};
};
using TableChanges = std::map<TableTag, TableChange>;

/// The changes that are stored if and only if a write to their grain's row is.
struct TableWrite {
    /// The changes of each commit that was merged into the write, oldest first.
    std::vector<std::shared_ptr<TableChanges const>> commits = {};
    std::size_t bytes = 0; ///< About the size of all keys and values.
};

/// What a whole write does to one table. The pointers are valid as long as the write is.
struct MergedTableChange {
    TableTag table = 0;
    bool clears = false;
    std::vector<EntryChanges::value_type const*> entries = {}; ///< Sorted, with each key once.
};

/// Returns the changes of a write without those of its guests, with each table once.
std::vector<MergedTableChange> table_changes_of(StoreWrite const& write);
/// Returns whether the write retires all tables of its grain before it applies its changes.
inline bool retires_all_tables(StoreWrite const& write)
{
    return write.erase || write.retires_tables;
}
/// Returns about the size in bytes of the write's state and entries, without its guests.
inline std::size_t size_with_entries(StoreWrite const& write)
{
    return write.bytes.size() + (write.tables ? write.tables->bytes : 0);
}
/// Makes `later` also have the effect of `earlier` on the grain's tables.
void merge_table_writes(StoreWrite& earlier, StoreWrite& later);

/// The keys with `low <= key < high`. The default has all keys, as none begins with the byte 255.
struct KeyRange {
    std::string low = {};
    std::string high = "\xFF";

    bool is_empty() const { return low >= high; }
};

/// Returns the smallest string that is greater than `key`.
inline std::string key_after(std::string key)
{
    return std::move(key) + '\0';
}

/// Asks for the first entries of a range, in one direction.
struct EntryQuery {
    StoreKey grain;
    TableTag table = 0;
    KeyRange keys = {};
    bool is_descending = false;
    std::size_t limit = 1;
    /// The page ends with the entry at which the size of its keys and values reaches this.
    std::size_t max_bytes = std::size_t{1} << 20;
};

struct StoredEntry {
    std::string key;
    std::string value;

    friend bool operator==(StoredEntry const&, StoredEntry const&) = default;
};

/// The result of an EntryQuery. A damaged entry makes it fail with `is_row_specific`.
struct EntryPage {
    StoreStatus status = StoreStatus::unavailable;
    /// The `write_id` of the grain's row at the instant at which the entries were read, or 0 if
    /// there is no row.
    std::uint64_t write_id = 0;
    std::vector<StoredEntry> entries = {};
    bool is_full = false; ///< The page has reached a limit, so the range may have more entries.
    StoreFailure failure = {};
};

/// Lists the tables of a grain that are not retired, in the order of their tags.
struct TableList {
    StoreStatus status = StoreStatus::unavailable;
    std::vector<TableTag> tables = {};
    StoreFailure failure = {};
};

/// The result of `StoreTables::purge_entries`.
struct EntryPurge {
    StoreStatus status = StoreStatus::unavailable;
    std::size_t deleted = 0; ///< The number of entries.
    bool has_more = false;   ///< Further retired tables or entries may be left.
    StoreFailure failure = {};
};

/// The requests for tables. The entries are written by `Store::commit`.
///
/// Retiring a table takes constant time. Its entries can no longer be read, and stay until they
/// are purged. `RowEdit::Kind::remove` also retires the tables of its row.
class StoreTables {
public:
    using EntriesRead = std::function<void(EntryPage)>;
    using TablesListed = std::function<void(TableList)>;
    using EntriesPurged = std::function<void(EntryPurge)>;

    /// Reads from one snapshot, whoever owns the grain. It sees every commit that has been
    /// reported, and commits nothing. A table that does not exist has no entries.
    virtual void read_entries(EntryQuery query, EntriesRead done) = 0;
    /// Works like `read_entries`, but lists the grain's tables.
    virtual void list_tables(StoreKey grain, TablesListed done) = 0;
    /// Deletes about `limit` entries of retired tables at most, and forgets those that are then
    /// empty. Any process may call it at any time.
    virtual void purge_entries(std::size_t limit, EntriesPurged done) = 0;
    /// Raises the store's format, so that releases which would overlook entries refuse the store.
    /// Call it before the first write of an entry. It blocks, and throws StoreError.
    virtual void allow_tables() {}
    /// Returns false if the store had an earlier format when it was opened.
    virtual bool may_have_tables() const { return true; }

protected:
    ~StoreTables() = default;
};

} // namespace janus::detail
