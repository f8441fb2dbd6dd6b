#include "activation/rows/row_loading.hpp"

#include <algorithm>

#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "activation/rows/layout_inference.hpp"
#include "activation/rows/row_moving.hpp"
#include "activation/types/type_names.hpp"
#include "actor/failure.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_retry.hpp"
#include "commit/stored_state.hpp"
#include "store/retired_row.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// Calls `request(done)` until its result is not a transient failure.
template <class Result, class Request>
PolledTask<Result> read_with_retries(GrainContext const& grain, Request request)
{
    StoreRetry retry(grain, StoreAccess::read);
    for (;;) {
        Completion<Result> reply(grain.cell());
        request(reply.callback());
        Result result = co_await reply;
        if (!is_transient(result)) {
            grain.note_store_success(StoreAccess::read);
            co_return result;
        }
        grain.runtime().get<GrainMetrics>().store_errors.increment("load");
        retry.back_off(result.failure);
        co_await until([&] { return retry.is_due(); });
        if (grain.host().is_stopping() && !has_message(grain.cell())) {
            throw PropagatedExit{ExitReason{ExitReason::shutdown{}}};
        }
    }
}

PolledTask<LoadResult> load_under_name(GrainContext const& grain, Store& store,
                                       std::string_view name)
{
    return read_with_retries<LoadResult>(grain, [&grain, &store, name](Store::Loaded done) {
        StoreKey key{std::string(name), grain.key()};
        if (GrainRoute* const route = grain.route()) {
            route->load(std::move(key), std::move(done));
        } else {
            store.load(std::move(key), grain.store_gate().load().counted(std::move(done)));
        }
    });
}

PolledTask<InferredLayout> infer_layout(GrainContext const& grain, Store& store,
                                        std::string_view name, StoreRow const& row)
{
    return read_with_retries<InferredLayout>(grain, [&grain, &store, name, &row](auto done) {
        grain.runtime().get<LayoutInference>().infer(store, grain.type(), name, row,
                                                     std::move(done));
    });
}

// Keeps the node from counting as idle.
class PendingWhileAlive {
public:
    explicit PendingWhileAlive(Runtime& runtime) : runtime_(runtime) { runtime.begin_pending(); }
    ~PendingWhileAlive() { runtime_.end_pending(); }
    PendingWhileAlive(PendingWhileAlive const&) = delete;
    PendingWhileAlive& operator=(PendingWhileAlive const&) = delete;

private:
    Runtime& runtime_;
};

// Adds the layout to a row that `lacks_layout`.
PolledTask<> add_layout(GrainContext const& grain, Store& store, std::string_view name,
                        LoadResult& result)
{
    PolledTask<InferredLayout> inferring = infer_layout(grain, store, name, result.row);
    InferredLayout inferred = co_await inferring;
    result.status = inferred.status;
    result.failure = std::move(inferred.failure);
    result.row.layout = std::move(inferred.layout);
}

// Claims the row of another name, unless it is not in effect and the claim protects nothing. The
// claim of a former name keeps an older version from creating the grain a second time.
PolledTask<LoadResult> claim_other_name(GrainContext const& grain, Store& store,
                                        std::string const& name, bool has_own_row)
{
    if (std::ranges::count(grain.type().former_names, name) != 0) {
        PolledTask<LoadResult> claiming = load_under_name(grain, store, name);
        LoadResult claimed = co_await claiming;
        if (claimed.status != StoreStatus::elsewhere || !has_own_row ||
            copies_former_rows(grain.type(), grain.host().types())) {
            co_return claimed;
        }
    }
    PolledTask<LoadResult> reading = read_with_retries<LoadResult>(
        grain, [&](Store::Loaded done) { store.read({name, grain.key()}, std::move(done)); });
    LoadResult found = co_await reading;
    if (found.status == StoreStatus::done && is_in_effect(found.row)) {
        reading = load_under_name(grain, store, name);
        found = co_await reading;
    }
    co_return found;
}

// Finds the state of a grain whose type has several names. `own` is the row of the present name.
PolledTask<LoadResult> load_renamed(GrainContext const& grain, Store& store, StoreRow own)
{
    GrainHost& host = grain.host();
    Duration const left =
        host.renames().announced_at() - nanoseconds(grain.runtime().clock().boot_nanoseconds());
    if (left > Duration()) {
        Countdown const announcement(grain.cell(), left);
        PendingWhileAlive const pending(grain.runtime());
        co_await until([&] { return announcement.has_ended(); });
    }
    ClaimedRows rows;
    bool const has_own_row = is_in_effect(own);
    std::vector<std::string> const names = stored_names_of(host, grain.type().name);
    for (std::string const& name : names) {
        if (name == grain.type().name) {
            rows.all.push_back({name, std::exchange(own, {})});
            continue;
        }
        PolledTask<LoadResult> claiming = claim_other_name(grain, store, name, has_own_row);
        LoadResult other = co_await claiming;
        if (other.status != StoreStatus::done) {
            co_return other;
        }
        if (is_in_effect(other.row)) {
            rows.all.push_back({name, std::move(other.row)});
        }
    }
    ClaimedRows::Row& live = rows.live(grain);
    LoadResult result{StoreStatus::done, live.row};
    if (lacks_layout(grain.type(), result.row)) {
        PolledTask<> adding = add_layout(grain, store, live.name, result);
        co_await adding;
        live.row.layout = result.row.layout;
    }
    if (rows.all.size() == 1 || result.status != StoreStatus::done) {
        co_return result;
    }
    if (!copies_former_rows(grain.type(), host.types())) {
        PolledTask<LoadResult> moving = move_to_present_name(grain, store, rows);
        result = co_await moving;
    } else {
        result.row.etag = rows.own(grain).row.etag; // the next write goes to that row
        result.row.epoch = rows.own(grain).row.epoch;
        if (&live != &rows.own(grain) && StoredState().load(result.row)) {
            result.row.checksum = 0; // that write must be a snapshot
        }
    }
    co_return result;
}

// A store that cannot be opened is misconfigured, so waiting for it would not help.
Store* open_or_explain(GrainHost& host, StoreFailure& failure)
{
    try {
        return &host.store();
    } catch (StoreError const& error) {
        failure.text = error.what();
        if (auto const end_of_cause = failure.text.find('\n'); end_of_cause != std::string::npos) {
            failure.text.replace(end_of_cause, 1, ". ");
        }
        return nullptr;
    }
}

} // namespace

// The names are checked after the claim, because a later version may have had the grain until then.
PolledTask<LoadedRow> load_row(GrainContext const& grain)
{
    LoadedRow loaded;
    LoadResult& result = loaded.result;
    Store* const store = open_or_explain(grain.host(), result.failure);
    if (store == nullptr) {
        co_return loaded;
    }
    PolledTask<LoadResult> loading = load_under_name(grain, *store, grain.type().name);
    result = co_await loading;
    Renames& renames = grain.host().renames();
    if (result.status == StoreStatus::done && !renames.is_fresh(*store)) {
        PolledTask<ListResult> refreshing = read_with_retries<ListResult>(
            grain, [&](Store::Listed done) { renames.refresh(*store, std::move(done)); });
        ListResult refreshed = co_await refreshing;
        result.status = refreshed.status;
        result.failure = std::move(refreshed.failure);
    }
    if (result.status != StoreStatus::done) {
        co_return loaded;
    }
    if (!renames.other_names(grain.type()).empty()) {
        loading = load_renamed(grain, *store, std::move(result.row));
        result = co_await loading;
    } else if (lacks_layout(grain.type(), result.row)) {
        PolledTask<> adding = add_layout(grain, *store, grain.type().name, result);
        co_await adding;
    }
    co_return loaded;
}

void release_claims(GrainContext const& grain, bool was_ever_stored)
{
    if (grain.type().persist == Persist::never) {
        return;
    }
    bool const is_alone = grain.route() == nullptr;
    if (is_alone && !was_ever_stored) {
        grain.host().release(row_of(grain));
    }
    for (std::string_view const name : grain.type().former_names) {
        // If another grain type still has that name, the claim may belong to its grain on this
        // node.
        if (is_alone || std::ranges::count(grain.host().types(), name, &GrainType::name) == 0) {
            grain.host().release({std::string(name), grain.key()});
        }
    }
}

} // namespace janus::detail
