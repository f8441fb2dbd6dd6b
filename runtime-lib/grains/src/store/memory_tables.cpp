#include "store/memory_tables.hpp"

#include <ranges>
#include <utility>

namespace janus::detail {

void MemoryTables::apply(StoreWrite const& write)
{
    if (retires_all_tables(write)) {
        retire(write.key);
    }
    for (MergedTableChange const& change : table_changes_of(write)) {
        Entries& entries = live[write.key][change.table];
        if (change.clears && !entries.empty()) {
            retired.push_back(std::exchange(entries, {}));
        }
        for (auto const* const entry : change.entries) {
            if (auto const& [key, value] = *entry; value) {
                entries.insert_or_assign(key, *value);
            } else {
                entries.erase(key);
            }
        }
    }
}

void MemoryTables::retire(StoreKey const& grain)
{
    if (auto const tables = live.extract(grain)) {
        for (auto& [tag, entries] : tables.mapped()) {
            if (!entries.empty()) {
                retired.push_back(std::move(entries));
            }
        }
    }
}

EntryPage MemoryTables::read(EntryQuery const& query, std::uint64_t write_id) const
{
    EntryPage page{StoreStatus::done, write_id};
    auto const grain = live.find(query.grain);
    if (grain == live.end() || !grain->second.contains(query.table) || query.keys.is_empty()) {
        return page;
    }
    Entries const& entries = grain->second.at(query.table);
    auto low = entries.lower_bound(query.keys.low);
    auto high = entries.lower_bound(query.keys.high);
    for (std::size_t bytes = 0; low != high && !page.is_full;) {
        auto const& [key, value] = query.is_descending ? *--high : *low++;
        page.entries.push_back({key, value});
        bytes += key.size() + value.size();
        page.is_full = page.entries.size() >= query.limit || bytes >= query.max_bytes;
    }
    return page;
}

TableList MemoryTables::list(StoreKey const& grain) const
{
    auto const found = live.find(grain);
    if (found == live.end()) {
        return {StoreStatus::done};
    }
    return {StoreStatus::done, std::ranges::to<std::vector>(std::views::keys(found->second))};
}

EntryPurge MemoryTables::purge(std::size_t limit)
{
    std::size_t deleted = 0;
    for (; deleted < limit && !retired.empty(); ++deleted) {
        retired.back().erase(retired.back().begin());
        if (retired.back().empty()) {
            retired.pop_back();
        }
    }
    return {StoreStatus::done, deleted, !retired.empty()};
}

} // namespace janus::detail
