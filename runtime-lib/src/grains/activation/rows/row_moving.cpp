#include "activation/rows/row_moving.hpp"
#include "activation/grain_host.hpp"
#include "codec/change_log.hpp"
#include "commit/stored_state.hpp"
#include "commit/write_retry.hpp"
#include "message/runtime.hpp"
#include "store/checksum.hpp"
#include "store/purge_period.hpp"
#include "store/retired_row.hpp"
#include "task/completion.hpp"
#include <algorithm>
#include <fmt/format.h>

namespace janus::detail {

namespace {

// An earlier Janus has let each version write its own row. A move keeps `stored_at`.
bool has_diverged(StoreRow const& older_name, StoreRow const& later_name)
{
    return older_name.has_state && older_name.stored_at > later_name.stored_at;
}

// Replaces the contents of a claimed row, in the store and in `target`.
PolledTask<CommitResult> overwrite_row(GrainContext const& grain, Store& store,
                                       ClaimedRows::Row& target, StoreRow contents)
{
    PurgePeriod const& period = grain.runtime().get<PurgePeriod>();
    StoreWrite const write{.key = {target.name, grain.key()},
                           .expect_etag = target.row.etag,
                           .epoch = target.row.epoch,
                           .write_id = grain.runtime().random().next(),
                           .stored_at = contents.stored_at,
                           .revision = contents.revision,
                           .next_reminder = contents.next_reminder,
                           .erase = !contents.has_state,
                           .checksum = contents.checksum,
                           .bytes = contents.bytes,
                           .columns = contents.columns,
                           .purge_at = (period.now() + period.length()).millis()};
    Completion<CommitResult> writing(grain.cell());
    store.commit(write, writing.callback());
    CommitResult result = co_await writing;
    PolledTask<CommitResult> retrying = retry_write(grain, store, write, result);
    result = co_await retrying;
    contents.etag = write.expect_etag + 1;
    contents.epoch = write.epoch;
    contents.write_id = write.write_id;
    target.row = std::move(contents);
    co_return result;
}

StoreRow retired_contents(GrainContext const& grain)
{
    StoreRow row;
    row.stored_at = wall_milliseconds(grain.cell());
    row.checksum = retired_checksum;
    return row;
}

void report_divergence(GrainContext const& grain, std::string const& used, std::string const& other)
{
    grain.host().report_once(
        LogLevel::warning,
        fmt::format(
            "some grains have different states under the names {0} and {1}. This program uses "
            "those under {0}, and discards each other one once it is the older of the two",
            used, other));
}

} // namespace

ClaimedRows::Row& ClaimedRows::own(GrainContext const& grain)
{
    return *std::ranges::find(all, grain.type().name, &Row::name);
}

ClaimedRows::Row& ClaimedRows::live(GrainContext const& grain)
{
    auto const first = std::ranges::find_if(all, &is_in_effect, &Row::row);
    return first == all.end() || has_diverged(own(grain).row, first->row) ? own(grain) : *first;
}

PolledTask<LoadResult> move_to_present_name(GrainContext const& grain, Store& store,
                                            ClaimedRows& rows)
{
    ClaimedRows::Row& own = rows.own(grain);
    ClaimedRows::Row& live = rows.live(grain);
    StoreRow state = live.row;
    if (!StoredState().load(state)) {
        co_return LoadResult{StoreStatus::done, live.row}; // the activation reports the damage
    }
    CommitResult result{StoreStatus::done};
    if (&live != &own && state.has_state) {
        state.bytes +=
            layout_trailer(state.layout); // the schemas of the new name could not tell it
        state.checksum = checksum_of(state.bytes);
        PolledTask<CommitResult> copying = overwrite_row(grain, store, own, state);
        result = co_await copying;
    }
    // The oldest name goes first, so that no outdated row is ever uncovered.
    for (auto other = rows.all.rbegin();
         other != rows.all.rend() && result.status == StoreStatus::done; ++other) {
        if (!is_in_effect(other->row) || (&*other == &own && (&live == &own || state.has_state))) {
            continue;
        }
        if (has_diverged(other->row, state)) {
            report_divergence(grain, live.name, other->name);
            continue;
        }
        if (&*other < &live && other->row.has_state) {
            report_divergence(grain, live.name, other->name);
        }
        PolledTask<CommitResult> retiring =
            overwrite_row(grain, store, *other, retired_contents(grain));
        result = co_await retiring;
    }
    co_return LoadResult{result.status, std::move(own.row), 0, std::move(result.failure)};
}

} // namespace janus::detail
