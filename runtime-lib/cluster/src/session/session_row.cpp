#include "session/session_row.hpp"

#include "activation/types/schemas.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/store_retry.hpp"
#include "session/session_service.hpp"
#include "store/checksum.hpp"
#include "store/purging.hpp"
#include "task/completion.hpp"

namespace janus::detail {

namespace {

// A claim that the store has failed is not repeated, but the takeover begins again after this time.
constexpr Duration failed_claim_delay = milliseconds(50);

} // namespace

StoreKey SessionRow::store_key(SessionKey key)
{
    return {std::string(session_row_type), std::move(key)};
}

// Calls `request(store, done)` until its result is not a transient failure.
template <class Result, class Request>
PolledTask<Result> SessionRow::call_with_retries(Request request)
{
    for (RetryBackoff backoff = store_backoff;;) {
        Completion<Result> calling(context_.notifier(key_));
        request(context_.placement.host.store(), calling.callback());
        Result result = co_await calling;
        // A conflict is not an error, because any member may take a session's row over.
        if (result.status == StoreStatus::done || result.status == StoreStatus::conflict) {
            co_return result;
        }
        context_.runtime().get<GrainMetrics>().store_errors.increment("session");
        if (!is_transient(result)) {
            context_.placement.host.outage().report_permanent("a session", result.failure);
            co_return result;
        }
        Countdown const pause = context_.countdown(key_, backoff.next(context_.runtime().random()));
        co_await until_end_of(pause);
    }
}

void SessionRow::remember(StoreRow const& row)
{
    owner_ = row.owner;
    epoch_ = row.epoch;
    etag_ = row.etag;
    location_ = CopyLocation::in(row);
}

PolledTask<bool> SessionRow::read()
{
    auto const request = [this](Store& store, auto done) { store.read(store_key(key_), done); };
    PolledTask<LoadResult> reading = call_with_retries<LoadResult>(request);
    LoadResult const result = co_await reading;
    if (result.status == StoreStatus::done) {
        remember(result.row);
    }
    co_return result.status == StoreStatus::done;
}

PolledTask<bool> SessionRow::claim_for(NodeId node)
{
    Completion<LoadResult> claiming(context_.notifier(key_));
    context_.placement.host.store().claim({store_key(key_), owner_, epoch_, node},
                                          claiming.callback());
    LoadResult const result = co_await claiming;
    if (result.status == StoreStatus::done) {
        remember(result.row);
    } else if (result.status != StoreStatus::conflict) {
        Countdown const pause = context_.countdown(key_, failed_claim_delay);
        co_await until_end_of(pause);
    }
    co_return result.status == StoreStatus::done;
}

// Every attempt expects the same etag, so at most one of them succeeds. A conflict may be a
// conflict with an earlier attempt, which the row's `write_id` reveals.
PolledTask<SessionRow::Written> SessionRow::write(CopyLocation location)
{
    StoreWrite write;
    write.key = store_key(key_);
    write.expect_etag = etag_;
    write.epoch = epoch_;
    write.write_id = context_.runtime().random().next();
    write.stored_at = RowTime(context_.runtime().clock().wall_time());
    write.erase = location.copy == 0;
    // The purge deletes the row if all nodes that have a copy end before the session does.
    write.purge_at = write.erase ? purge_at_once : write.stored_at + session_lifetime;
    if (!write.erase) {
        location.newer = location_.newer;
        write.bytes = encode(location).unwrap();
        write.checksum = checksum_of(write.bytes.str());
    }
    auto const commit = [&write](Store& store, auto done) { store.commit(write, done); };
    PolledTask<CommitResult> committing = call_with_retries<CommitResult>(commit);
    CommitResult const result = co_await committing;
    if (result.status != StoreStatus::done) {
        auto const request = [&write](Store& store, auto done) { store.read(write.key, done); };
        PolledTask<LoadResult> reading = call_with_retries<LoadResult>(request);
        LoadResult const found = co_await reading;
        if (found.status != StoreStatus::done) {
            co_return Written::unknown;
        }
        if (found.row.write_id != write.write_id) {
            co_return Written::no;
        }
        if (found.row.owner != owner_ || found.row.epoch != epoch_) {
            co_return Written::unknown; // the next primary may be fetching the new copies
        }
    }
    ++etag_;
    location_ = location;
    co_return Written::yes;
}

void SessionRow::release()
{
    context_.placement.host.release(store_key(key_));
}

} // namespace janus::detail
