#pragma once
// The tables of the stores that hold their rows in memory.

#include <map>
#include <string>
#include <vector>

#include "store/tables.hpp"

namespace janus::detail {

/// Holds the entries of all grains. It is a value, and is not thread-safe.
struct MemoryTables {
    using Entries = std::map<std::string, std::string, std::less<>>;

    /// Applies what a successful write does to the tables of its own grain.
    void apply(StoreWrite const& write);
    /// Retires all tables of a grain.
    void retire(StoreKey const& grain);
    /// These implement StoreTables. `write_id` is that of the grain's row.
    EntryPage read(EntryQuery const& query, std::uint64_t write_id) const;
    TableList list(StoreKey const& grain) const;
    EntryPurge purge(std::size_t limit);

    std::map<StoreKey, std::map<TableTag, Entries>> live;
    std::vector<Entries> retired; ///< None of these is empty.
};

} // namespace janus::detail
