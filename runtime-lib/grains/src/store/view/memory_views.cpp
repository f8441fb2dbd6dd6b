#include "store/view/memory_views.hpp"

#include <algorithm>
#include <utility>

#include "store/store_engine.hpp"

namespace janus::detail {

namespace {

using RowsByKey = std::map<StoreKey, StoreRow>;

std::vector<RowsByKey::value_type const*> rows_with_state(RowsByKey const& rows,
                                                          std::string_view type)
{
    std::vector<RowsByKey::value_type const*> found;
    for (auto row = rows.lower_bound({std::string(type), {}});
         row != rows.end() && row->first.type == type; ++row) {
        if (row->second.has_state) {
            found.push_back(&*row);
        }
    }
    return found;
}

// Returns nothing if the row lacks a field or has a null, because such a row never collides.
std::optional<ColumnValues> unique_value(UniqueIndex const& index, StoreColumns const& columns)
{
    std::optional<ColumnValues> values = index.reader.read(columns);
    return values && std::ranges::count(*values, ColumnValue()) == 0 ? values : std::nullopt;
}

// A row that already has the value needs no scan, because no other row can have it.
bool is_taken(RowsByKey const& rows, UniqueIndex const& index, StoreKey const& key,
              ColumnValues const& value)
{
    auto const has_value = [&](auto const* row) {
        return unique_value(index, row->second.columns) == value;
    };
    auto const own = rows.find(key);
    return (own == rows.end() || !has_value(&*own)) &&
           std::ranges::any_of(rows_with_state(rows, key.type), has_value);
}

// Has a call operator for each kind of request.
struct MemoryView {
    using Entry = RowsByKey::value_type;

    UniqueIndex unique_index(ViewIndex const& index) const
    {
        return {std::string(view.type), query_name(index), IndexReader(view, index)};
    }

    static bool is_selected(SelectPage const& page, ColumnValue const& value)
    {
        if (page.equals) {
            return value == *page.equals;
        }
        return value != ColumnValue() && value >= page.from.value_or(value) &&
               value <= page.to.value_or(value);
    }

    ViewResult operator()(SelectPage const& page) const
    {
        // No backfill runs for a store that only one process has, so a check builds its index.
        if (page.purpose == SelectPage::Purpose::unique_check &&
            (*this)(BuildUniqueIndex{page.index}).status != StoreStatus::done) {
            return {.refusal = ViewResult::Refusal::not_ready};
        }
        IndexReader const reader(view, view.indexes[page.index]);
        using Position = std::pair<ColumnValue, std::string>;
        auto const precedes = [&](Position const& a, Position const& b) {
            return page.descending ? b < a : a < b;
        };
        std::map<Position, StoreRow const*, decltype(precedes)> selected(precedes);
        for (Entry const* const row : rows_with_state(rows, view.type)) {
            StoreColumns const& columns = row->second.columns;
            if (columns.indexed == hidden_row) {
                continue;
            }
            std::optional<ColumnValues> const values = reader.read(columns);
            if (!values) {
                return {.refusal = ViewResult::Refusal::not_ready};
            }
            if (std::equal(page.leading.begin(), page.leading.end(), values->begin()) &&
                is_selected(page, values->back())) {
                selected.emplace(Position(values->back(), row->first.key), &row->second);
            }
        }
        ViewResult result{StoreStatus::done};
        if (page.purpose == SelectPage::Purpose::count) {
            result.count = std::ssize(selected);
            return result;
        }
        auto next = page.after ? selected.upper_bound({page.after->value, page.after->key})
                               : selected.begin();
        for (; next != selected.end() && result.rows.size() < page.limit; ++next) {
            StoreRow const& row = *next->second;
            result.rows.push_back(
                {next->first.second, row.columns, {row.stored_at, row.next_reminder}});
        }
        return result;
    }

    ViewResult operator()(FindIncomplete const& search) const
    {
        std::string const mark = completeness_mark(view);
        ViewResult result{StoreStatus::done};
        for (Entry const* const row : rows_with_state(rows, view.type)) {
            StoreColumns const& columns = row->second.columns;
            if (result.rows.size() < search.limit && row->first.key > search.after &&
                (search.lists_failed ? has_failed_backfill(view, columns)
                                     : lacks_column(columns, mark))) {
                result.rows.push_back({row->first.key});
            }
        }
        return result;
    }

    ViewResult operator()(FindBacklogs const& search) const
    {
        ViewResult result{StoreStatus::done};
        for (GrainView const& one : search.views) {
            if (!MemoryView{rows, unique_indexes, one}(FindIncomplete{{}, 1}).rows.empty()) {
                result.rows.push_back({std::string(one.type)});
            }
        }
        return result;
    }

    ViewResult operator()(FillColumns const& fill) const
    {
        for (FillColumns::Row const& filled : fill.rows) {
            auto const row = rows.find({std::string(view.type), filled.key});
            if (row != rows.end() && row->second.etag == filled.etag &&
                row->second.write_id == filled.write_id) {
                if (find_violated_index(rows, unique_indexes,
                                        {.key = row->first, .columns = filled.columns})) {
                    return {.refusal = ViewResult::Refusal::duplicate};
                }
                row->second.columns = filled.columns;
            }
        }
        return {StoreStatus::done};
    }

    ViewResult operator()(UpdateSchema update) const
    {
        std::erase_if(unique_indexes, [&](UniqueIndex const& built) {
            auto const is_own = [&](ViewIndex const& index) {
                return index.is_unique && unique_index(index) == built;
            };
            return !update.only_adds && !update.keeps_unique_indexes && built.type == view.type &&
                   std::ranges::none_of(view.indexes, is_own);
        });
        return {StoreStatus::done};
    }

    ViewResult operator()(BuildUniqueIndex build) const
    {
        UniqueIndex index = unique_index(view.indexes[build.index]);
        if (std::ranges::count(unique_indexes, index) != 0) {
            return {StoreStatus::done};
        }
        std::multimap<ColumnValues, Entry const*> holders;
        for (Entry const* const row : rows_with_state(rows, view.type)) {
            StoreColumns const& columns = row->second.columns;
            if (columns.indexed != hidden_row && !index.reader.read(columns)) {
                return {.refusal = ViewResult::Refusal::not_ready};
            }
            if (std::optional<ColumnValues> value = unique_value(index, columns)) {
                holders.emplace(*std::move(value), row);
            }
        }
        ViewResult duplicates{.refusal = ViewResult::Refusal::duplicate};
        for (auto const& [value, row] : holders) {
            if (duplicates.rows.size() < build.max_rows && holders.count(value) > 1) {
                duplicates.rows.push_back({row->first.key, row->second.columns});
            }
        }
        if (!duplicates.rows.empty()) {
            return duplicates;
        }
        unique_indexes.push_back(std::move(index));
        return {StoreStatus::done};
    }

    ViewResult operator()(CopyColumns const& copy) const
    {
        ViewResult result{StoreStatus::done};
        for (GrainView const& one : copy.views) {
            auto& copied = result.columns_by_view.emplace_back();
            for (Entry const* const row : rows_with_state(rows, one.type)) {
                copied.emplace_hint(copied.end(), row->first.key, row->second.columns);
            }
        }
        return result;
    }

    RowsByKey& rows;
    UniqueIndexes& unique_indexes;
    GrainView const& view;
};

} // namespace

ViewResult run_in_memory(ViewRequest const& request, std::map<StoreKey, StoreRow>& rows,
                         UniqueIndexes& unique_indexes)
{
    return std::visit(MemoryView{rows, unique_indexes, request.view}, request.operation);
}

// Like a database, this refuses a value that another row of the same group is giving up.
std::optional<std::string> find_violated_index(std::map<StoreKey, StoreRow> const& rows,
                                               UniqueIndexes const& unique_indexes,
                                               StoreWrite const& write)
{
    for (UniqueIndex const& index : unique_indexes) {
        std::vector<ColumnValues> taken_by_group;
        auto const is_refused = [&](StoreWrite const& one) {
            auto const value =
                one.key.type == index.type ? unique_value(index, columns_after(one)) : std::nullopt;
            if (!value) {
                return false;
            }
            taken_by_group.push_back(*value);
            return std::ranges::count(taken_by_group, *value) > 1 ||
                   is_taken(rows, index, one.key, *value);
        };
        if (is_refused(write) ||
            std::ranges::any_of(guests_of(write), is_refused, &GuestWrite::write)) {
            return index.name;
        }
    }
    return std::nullopt;
}

} // namespace janus::detail
