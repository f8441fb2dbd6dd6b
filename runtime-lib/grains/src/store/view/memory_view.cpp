#include "store/view/memory_view.hpp"

#include <algorithm>
#include <utility>

#include "store/view/columns.hpp"

namespace janus::detail {

namespace {

struct MemoryView {
    using Entry = std::pair<StoreKey const, StoreRow>;

    std::vector<Entry const*> rows_with_state() const
    {
        std::vector<Entry const*> found;
        for (auto row = rows.lower_bound({std::string(view.type), {}});
             row != rows.end() && row->first.type == view.type; ++row) {
            if (row->second.has_state) {
                found.push_back(&*row);
            }
        }
        return found;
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
        using Position = std::pair<ColumnValue, std::string>;
        auto const precedes = [&](Position const& a, Position const& b) {
            return page.descending ? b < a : a < b;
        };
        std::map<Position, StoreRow const*, decltype(precedes)> selected(precedes);
        for (Entry const* const row : rows_with_state()) {
            StoreColumns const& columns = row->second.columns;
            if (columns.indexed == hidden_row) {
                continue;
            }
            auto const value = decode_columns(view, {columns.indexed})[page.column];
            if (!value) {
                return {.refusal = ViewResult::Refusal::not_ready};
            }
            if (is_selected(page, *value)) {
                selected.emplace(Position(*value, row->first.key), &row->second);
            }
        }
        ViewResult result{StoreStatus::done};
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
        for (Entry const* const row : rows_with_state()) {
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
            if (!MemoryView{rows, one}(FindIncomplete{{}, 1}).rows.empty()) {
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
                row->second.columns = filled.columns;
            }
        }
        return {StoreStatus::done};
    }

    ViewResult operator()(UpdateSchema) const { return {StoreStatus::done}; }

    ViewResult operator()(CopyColumns const& copy) const
    {
        ViewResult result{StoreStatus::done};
        for (GrainView const& one : copy.views) {
            auto& copied = result.columns_by_view.emplace_back();
            for (Entry const* const row : MemoryView{rows, one}.rows_with_state()) {
                copied.emplace_hint(copied.end(), row->first.key, row->second.columns);
            }
        }
        return result;
    }

    std::map<StoreKey, StoreRow>& rows;
    GrainView const& view;
};

} // namespace

ViewResult use_view_in_memory(std::map<StoreKey, StoreRow>& rows, ViewRequest const& request)
{
    return std::visit(MemoryView{rows, request.view}, request.operation);
}

} // namespace janus::detail
