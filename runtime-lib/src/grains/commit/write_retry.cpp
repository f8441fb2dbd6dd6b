#include "commit/write_retry.hpp"

#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_retry.hpp"
#include "message/runtime.hpp"
#include "store/purge_period.hpp"
#include "task/completion.hpp"

namespace janus::detail {

// Every copy expects the same etag, so at most one of them succeeds, however late it arrives. The
// row's `write_id` shows whether one did, unless a new owner has overwritten it since.
PolledTask<CommitResult> retry_write(GrainContext const& grain, Store& store,
                                     StoreWrite const& write, CommitResult result)
{
    StoreRetry retry(grain, StoreAccess::write);
    bool may_be_stored = false;
    while (result.status != StoreStatus::done) {
        bool is_permanent =
            !is_transient(result) || grain.runtime().should_inject(bugs::drops_failed_write);
        may_be_stored = may_be_stored || result.status == StoreStatus::unknown;
        // A conflict may be a conflict with an earlier copy of this very write.
        if (result.status == StoreStatus::unknown || (may_be_stored && is_permanent)) {
            Completion<LoadResult> reading(grain.cell());
            store.read(write.key, reading.callback());
            LoadResult const found = co_await reading;
            if (found.status == StoreStatus::done && found.row.write_id == write.write_id) {
                break;
            }
            if (found.status == StoreStatus::done && is_permanent) {
                // Another process may have deleted the row, after which its etag starts again.
                Duration const age =
                    grain.runtime().get<PurgePeriod>().now() - milliseconds(write.stored_at);
                may_be_stored = found.row.etag > write.expect_etag + 1 ||
                                (found.row.owner != store.owner() && age >= min_row_lifetime);
            } else if (is_transient(found) && is_permanent) {
                is_permanent = false;
                result.failure = found.failure;
            }
        }
        grain.runtime().get<GrainMetrics>().store_errors.increment("commit");
        if (is_permanent) {
            result.status = may_be_stored ? StoreStatus::unknown : StoreStatus::unavailable;
            co_return result;
        }
        retry.back_off(result.failure);
        co_await until([&] { return retry.is_due(); });
        Completion<CommitResult> writing(grain.cell());
        store.commit(write, writing.callback());
        result = co_await writing;
    }
    grain.note_store_success(StoreAccess::write);
    result.status = StoreStatus::done;
    co_return result;
}

} // namespace janus::detail
