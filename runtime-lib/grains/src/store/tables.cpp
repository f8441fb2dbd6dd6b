// Merges the changes that several commits of one grain make to its tables.

#include "store/tables.hpp"

#include <algorithm>

namespace janus::detail {

std::vector<MergedTableChange> table_changes_of(StoreWrite const& write)
{
    std::vector<MergedTableChange> merged;
    if (!write.tables) {
        return merged;
    }
    for (auto const& commit : write.tables->commits) {
        for (auto const& [tag, change] : *commit) {
            auto table = std::ranges::find(merged, tag, &MergedTableChange::table);
            if (table == merged.end()) {
                table = merged.insert(table, {tag});
            }
            if (change.clears) {
                *table = {tag, true};
            }
            for (auto const& entry : change.entries) {
                table->entries.push_back(&entry);
            }
        }
    }
    if (write.tables->commits.size() > 1) {
        auto const key_of = [](auto const* entry) -> std::string const& { return entry->first; };
        for (MergedTableChange& table : merged) {
            std::ranges::reverse(table.entries); // `unique` keeps the first of equal keys
            std::ranges::stable_sort(table.entries, {}, key_of);
            auto const superseded = std::ranges::unique(table.entries, {}, key_of);
            table.entries.erase(superseded.begin(), superseded.end());
        }
    }
    return merged;
}

// Neither write has been passed to a store, so no copy shares their TableWrite.
void merge_table_writes(StoreWrite& earlier, StoreWrite& later)
{
    if (retires_all_tables(later)) {
        return;
    }
    later.retires_tables = retires_all_tables(earlier);
    if (!earlier.tables) {
        return;
    }
    if (later.tables) {
        auto& commits = earlier.tables->commits;
        commits.insert(commits.end(), later.tables->commits.begin(), later.tables->commits.end());
        earlier.tables->bytes += later.tables->bytes;
    }
    later.tables = std::move(earlier.tables);
}

} // namespace janus::detail
