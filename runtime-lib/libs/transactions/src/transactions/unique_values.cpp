#include "transactions/unique_values.hpp"

#include <algorithm>

#include "commit/grain_context.hpp"
#include "message/runtime.hpp"
#include "seams/backoff.hpp"
#include "store/view/columns.hpp"
#include "store/view/view_request.hpp"
#include "task/until.hpp"
#include "transactions/transaction_messages.hpp"

namespace janus::detail {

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

PolledTask<TransactionVerdict> check_unique_values(GrainContext const& grain,
                                                   std::vector<UniqueValue> wanted)
{
    using enum TransactionVerdict::Kind;
    GrainView const& view = grain.type().exposed->view;
    for (auto& [index, values] : wanted) {
        for (std::size_t i = 0; i < values.size(); ++i) {
            // The index would confuse such a text with other texts.
            if (is_long_text(values[i]) || as_storable(values[i]) != values[i]) {
                co_return {refused,
                           {AskError::InvalidValue{String(view.indexes[index].fields[i])}}};
            }
            values[i] = as_indexed(values[i]);
        }
    }
    Countdown const deadline(grain.cell(), readiness_timeout);
    RetryBackoff backoff(min_query_backoff, max_query_backoff);
    std::atomic<bool>& has_timed_out = grain.runtime().get<IndexWait>().has_timed_out;
    for (auto next = wanted.begin(); next != wanted.end();) {
        SelectPage const page{.index = next->index,
                              .equals = next->values.back(),
                              .limit = 1,
                              .leading = {next->values.begin(), next->values.end() - 1},
                              .purpose = SelectPage::Purpose::unique_check};
        Completion<ViewResult> selecting(grain.cell());
        grain.storage().store().features().views->use_view({view, page}, selecting.callback());
        ViewResult const found = co_await selecting;
        if (found.status == StoreStatus::done) {
            if (!found.rows.empty() && found.rows[0].key != grain.key()) {
                String const fields(field_list(view.indexes[next->index]));
                co_return {refused, {AskError::UniqueViolation{fields}}};
            }
            ++next;
        } else if (found.refusal != ViewResult::Refusal::not_ready) {
            co_return {again};
        } else if (has_timed_out || deadline.has_ended()) {
            has_timed_out = true;
            co_return {failed, {AskError::NotReady{}}};
        } else {
            Countdown const pause(grain.cell(), backoff.next(grain.runtime().random()));
            co_await until_end_of(pause);
        }
    }
    co_return {done};
}

} // namespace janus::detail
