#include "activation/rows/row_loading.hpp"

#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "actor/failure.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_retry.hpp"
#include "commit/stored_state.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// `request` takes the callback for the result.
template <class Request>
PolledTask<LoadResult> read_with_retries(GrainContext const& grain, Request request)
{
    StoreRetry retry(grain, StoreAccess::read);
    for (;;) {
        Completion<LoadResult> reply(grain.cell());
        request(reply.callback());
        LoadResult result = co_await reply;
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

PolledTask<LoadedRow> load_row(GrainContext const& grain)
{
    LoadedRow loaded;
    LoadResult& result = loaded.result;
    Store* const store = open_or_explain(grain.host(), result.failure);
    if (store == nullptr) {
        co_return loaded;
    }
    auto loading = read_with_retries(grain, [&grain, store](auto done) {
        if (GrainRoute* const route = grain.route()) {
            route->load(row_of(grain), std::move(done));
        } else {
            store->load(row_of(grain), grain.store_gate().load().counted(std::move(done)));
        }
    });
    result = co_await loading;
    co_return loaded;
}

void release_claim(GrainContext const& grain, bool was_ever_stored)
{
    if (grain.type().persist != Persist::never && grain.route() == nullptr && !was_ever_stored) {
        grain.host().release(row_of(grain));
    }
}

} // namespace janus::detail
