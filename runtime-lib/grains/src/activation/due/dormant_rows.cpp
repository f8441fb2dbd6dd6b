#include "activation/due/dormant_rows.hpp"
#include "activation/grain_host.hpp"
#include "activation/part_kind.hpp"
#include "store/grain_thresholds.hpp"
#include "task/completion.hpp"
#include <algorithm>
#include <fmt/format.h>
#include <janus/codec.hpp>

#include "commit/expiry.hpp"

namespace janus::detail {

namespace {

// A damaged row is not dormant, because its activation reports the damage.
bool is_dormant(GrainHost& host, GrainType const& type, StoreRow& row)
{
    if (!StoredState().load(row)) {
        return false;
    }
    GrainState state;
    StateReader reader(std::string_view(row.bytes), Unknown::skip);
    read_hidden_fields(reader, state);
    if (reader.failed() || (expires(type) && !state.has_pending_work()) ||
        std::ranges::any_of(part_kinds(),
                            [&](PartKind const* kind) { return kind->has_work_in(type, state); })) {
        return false;
    }
    if (state.has_pending_work()) {
        host.report_once(
            LogLevel::warning,
            fmt::format("grains of the type {} have overdue work for which this version has no "
                        "hook, such as `on_reminder`. It stays stored for a version that has one",
                        type.name));
    }
    return true;
}

} // namespace

Task<std::vector<StoreKey>> without_dormant_rows(GrainHost& host, GrainType const& type,
                                                 std::span<StoreKey const> rows)
{
    std::vector<StoreKey> live;
    while (!rows.empty() && !host.is_stopping()) {
        std::vector<Completion<LoadResult>> const reads(
            std::min(rows.size(), GrainThresholds::max_dormancy_reads()));
        for (std::size_t i = 0; i < reads.size(); ++i) {
            host.store().read(rows[i], reads[i].callback());
        }
        for (std::size_t i = 0; i < reads.size(); ++i) {
            auto waiting = reads[i].wait(no_deadline, WaitsFor::work);
            co_await waiting;
            LoadResult& found = reads[i].result();
            if (found.status != StoreStatus::done || !is_dormant(host, type, found.row)) {
                live.push_back(rows[i]);
            }
        }
        rows = rows.subspan(reads.size());
    }
    co_return live;
}

} // namespace janus::detail
