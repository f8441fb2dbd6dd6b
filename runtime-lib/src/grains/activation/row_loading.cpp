#include "activation/row_loading.hpp"

#include <algorithm>

#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "activation/layout_inference.hpp"
#include "actor/failure.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_retry.hpp"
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
            grain.host().outage().note_success(StoreAccess::read);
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
            store.load(std::move(key), grain.host().store_gate().load().counted(std::move(done)));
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

bool was_ever_written(StoreRow const& row)
{
    return row.has_state || row.etag != 0;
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

// A grain that was never stored under its present name may be stored under a former one (`@was`).
// The rows of all names are claimed, so that an older program cannot activate the grain meanwhile.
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
    std::string_view stored_name = grain.type().name;
    bool is_found = was_ever_written(result.row);
    for (std::string_view const name : grain.type().former_names) {
        if (result.status != StoreStatus::done) {
            break;
        }
        loading = load_under_name(grain, *store, name);
        LoadResult former = co_await loading;
        bool const matters = former.status != StoreStatus::done || was_ever_written(former.row);
        if (former.status == StoreStatus::elsewhere || (matters && !is_found)) {
            // The next write goes to the row of the present name.
            former.row.etag = 0;
            former.row.epoch = result.row.epoch;
            result = std::move(former);
            stored_name = name;
            is_found = true;
        }
    }
    if (result.status == StoreStatus::done && lacks_layout(grain.type(), result.row)) {
        PolledTask<InferredLayout> inferring = infer_layout(grain, *store, stored_name, result.row);
        InferredLayout inferred = co_await inferring;
        result.status = inferred.status;
        result.failure = std::move(inferred.failure);
        result.row.layout = std::move(inferred.layout);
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
