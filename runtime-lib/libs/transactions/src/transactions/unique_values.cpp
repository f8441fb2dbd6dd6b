#include "transactions/unique_values.hpp"

#include <algorithm>

#include "message/runtime.hpp"
#include "seams/backoff.hpp"
#include "store/view/columns.hpp"
#include "store/view/view_request.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

// Returns the name of a field whose text the index would confuse with other texts.
std::optional<std::string> find_invalid_field(GrainView const& view, UniqueValue const& value)
{
    for (std::size_t i = 0; i < value.values.size(); ++i) {
        if (is_long_text(value.values[i]) || as_storable(value.values[i]) != value.values[i]) {
            return std::string(view.indexes[value.index].fields[i]);
        }
    }
    return std::nullopt;
}

PolledTask<UniqueCheck::Outcome> check_unique_value(Cell& cell, Store& store, GrainView const& view,
                                                    std::string const& key,
                                                    UniqueValue const& value)
{
    using enum UniqueCheck::Outcome;
    ColumnValues values;
    std::ranges::transform(value.values, std::back_inserter(values), as_indexed);
    SelectPage const page{.index = value.index,
                          .equals = values.back(),
                          .limit = 1,
                          .leading = {values.begin(), values.end() - 1},
                          .purpose = SelectPage::Purpose::unique_check};
    Countdown const deadline(cell, readiness_timeout);
    for (RetryBackoff backoff(min_query_backoff, max_query_backoff);;) {
        Completion<ViewResult> selecting(cell);
        store.features().views->use_view({view, page}, selecting.callback());
        ViewResult const found = co_await selecting;
        if (found.status == StoreStatus::done) {
            co_return found.rows.empty() || found.rows[0].key == key ? UniqueCheck::Outcome::free
                                                                     : taken;
        }
        if (found.refusal != ViewResult::Refusal::not_ready) {
            co_return unavailable;
        }
        if (IndexWait& wait = cell.runtime->get<IndexWait>();
            wait.has_timed_out || deadline.has_ended()) {
            wait.has_timed_out = true;
            co_return not_ready;
        }
        Countdown const pause(cell, backoff.next(cell.runtime->random()));
        co_await until_end_of(pause);
    }
}

} // namespace

std::vector<UniqueValue> new_unique_values(GrainView const& view, ColumnValues const& before,
                                           ColumnValues const& after)
{
    std::vector<UniqueValue> found;
    for (std::size_t index = 0; index < view.indexes.size(); ++index) {
        if (!view.indexes[index].is_unique) {
            continue;
        }
        UniqueValue value{index, {}};
        bool is_new = false;
        bool has_null = false;
        for (std::size_t const at : columns_of(view, view.indexes[index])) {
            value.values.push_back(after[at]);
            is_new = is_new || after[at] != before[at];
            has_null = has_null || as_storable(after[at]) == ColumnValue();
        }
        if (is_new && !has_null) {
            found.push_back(std::move(value));
        }
    }
    return found;
}

std::optional<DuplicateFinder::Duplicate> DuplicateFinder::add(GrainView const& view,
                                                               std::string const& key,
                                                               ColumnValues const& values)
{
    std::optional<Duplicate> duplicate;
    for (UniqueValue& value : new_unique_values(view, ColumnValues(values.size()), values)) {
        std::ranges::transform(value.values, value.values.begin(), as_indexed);
        std::string const& first =
            keys_.try_emplace({value.index, value.values}, key).first->second;
        if (first != key && !duplicate) {
            duplicate = {field_list(view.indexes[value.index]), first};
        }
    }
    return duplicate;
}

PolledTask<UniqueCheck> check_unique_values(Cell& cell, Store& store, GrainView const& view,
                                            std::string key, std::vector<UniqueValue> wanted)
{
    for (UniqueValue const& value : wanted) {
        if (std::optional<std::string> field = find_invalid_field(view, value)) {
            co_return UniqueCheck{UniqueCheck::Outcome::invalid, *std::move(field)};
        }
    }
    for (UniqueValue const& value : wanted) {
        auto checking = check_unique_value(cell, store, view, key, value);
        UniqueCheck::Outcome const outcome = co_await checking;
        if (outcome != UniqueCheck::Outcome::free) {
            co_return UniqueCheck{outcome, field_list(view.indexes[value.index])};
        }
    }
    co_return UniqueCheck{};
}

} // namespace janus::detail
