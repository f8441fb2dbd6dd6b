#include "activation/rows/row_visibility.hpp"

#include <janus/codec.hpp>

#include "activation/part_kind.hpp"
#include "commit/expiry.hpp"
#include "commit/grain_context.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// No activation erases a row that it cannot read.
bool has_work_or_damage(StoreRow& row)
{
    if (!StoredState().load(row)) {
        return true;
    }
    GrainState state;
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    read_hidden_fields(reader, state);
    return reader.failed() || state.has_pending_work();
}

} // namespace

Task<RowVisibility> check_visibility(LimitedReads store, GrainType const& type,
                                     std::vector<TimedRow> rows)
{
    RowTime const now(wall_milliseconds(current_cell()));
    RowVisibility result;
    std::vector<std::pair<std::size_t, Completion<LoadResult>>> reads;
    for (std::size_t i = 0; i < rows.size(); ++i) {
        RowFate const fate = fate_of_row(type, rows[i].key.key, rows[i].times, now);
        result.is_visible.push_back(fate == RowFate::kept);
        if (fate == RowFate::erased_without_pending_work) {
            store.read(rows[i].key,
                       reads.emplace_back(i, Completion<LoadResult>()).second.callback());
        }
    }
    for (auto const& read : reads) {
        auto waiting = read.second.wait(no_deadline, WaitsFor::io);
        co_await waiting;
        LoadResult found = std::move(read.second.result());
        if (found.status != StoreStatus::done) {
            result.failure = found.failure;
        }
        // The work that kept the grain alive may have been done since, and have written the row.
        RowTimes const times{found.row.stored_at, found.row.next_reminder};
        result.is_visible[read.first] =
            found.row.has_fields() &&
            (fate_of_row(type, rows[read.first].key.key, times, now) == RowFate::kept ||
             has_work_or_damage(found.row));
    }
    co_return result;
}

} // namespace janus::detail
