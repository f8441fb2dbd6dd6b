// The stages of a commit follow each other in this file:
//
// 1. `add` begins the commit, or merges it into the next one.
// 2. The replicas are prepared, and the row is written.
// 3. If that write has failed, the grain's turns repeat it.
// 4. The replicas are written.
// 5. `finish` releases the effects and wakes the grain, or `fail` drops them.

#include "commit/commit_queue.hpp"

#include <algorithm>
#include <iterator>

#include "actor/signals.hpp"
#include "commit/deferred_claim.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_metrics.hpp"
#include "commit/grain_state.hpp"
#include "commit/store_gate.hpp"
#include "message/runtime.hpp"
#include "store/grain_thresholds.hpp"
#include "store/purging.hpp"
#include "store/store_health.hpp"
#include "store/tables.hpp"
#include "task/until.hpp"

namespace janus::detail {

namespace {

std::string& bytes_of(StoreWrite& write)
{
    return write.bytes.edit();
}

std::string& bytes_of(ReplicaWrite& write)
{
    return write.bytes;
}

template <class Write> void merge_write(Write& earlier, Write&& later)
{
    if (later.appends) {
        later.bytes = std::move(bytes_of(earlier)) + bytes_of(later);
        later.appends = earlier.appends;
    }
    earlier = std::move(later);
}

void merge_guests(StoreWrite& earlier, StoreWrite& later)
{
    if (later.guests) {
        std::ranges::move(*later.guests, std::back_inserter(*earlier.guests));
    }
    later.guests = std::move(earlier.guests);
}

void merge_commit(Commit& earlier, Commit&& later)
{
    if (earlier.row && later.row) {
        if (earlier.row->guests) {
            merge_guests(*earlier.row, *later.row);
        }
        later.row->purge_at = later.row->purge_at.or_earlier(earlier.row->purge_at);
        merge_table_writes(*earlier.row, *later.row);
        merge_write(*earlier.row, *std::move(later.row));
    } else if (later.row) {
        earlier.row = std::move(later.row);
    }
    for (ReplicaWrite& write : later.replicas) {
        auto const same =
            std::ranges::find(earlier.replicas, write.replica, &ReplicaWrite::replica);
        if (same != earlier.replicas.end()) {
            merge_write(*same, std::move(write));
        } else {
            earlier.replicas.push_back(std::move(write));
        }
    }
    earlier.continues_turn = earlier.continues_turn || later.continues_turn;
    earlier.send = earlier.send != 0 ? earlier.send : later.send;
    for (Span& span : later.spans) {
        earlier.spans.push_back(std::move(span));
    }
}

void fail_spans(Commit& commit, AskError const& error)
{
    for (Span& span : std::exchange(commit.spans, {})) {
        span.fail(error.name());
    }
}

// Repeats `write`, whose first attempt ended with `result`, until it is stored or has failed
// permanently. A failure has the status `unknown` if the write may have been stored anyway. The
// references must outlive the task, which the grain's turns poll.
//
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
            store.read({write.key, 0}, reading.callback());
            LoadResult const found = co_await reading;
            // The write that removes a change log has the id of the write before it.
            if (found.status == StoreStatus::done && found.row.write_id == write.write_id &&
                found.row.etag > write.expect_etag) {
                break;
            }
            if (found.status == StoreStatus::done && is_permanent) {
                // Another process may have deleted the row, after which its etag starts again.
                Duration const age =
                    grain.runtime().get<PurgePeriod>().now() - write.stored_at.timestamp();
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

// Takes the place of `retry_write` for a write that claims its row. A second copy of an insert
// could succeed too, once the row has been taken over and purged, so the message is repeated
// instead.
PolledTask<CommitResult> settle_write(GrainContext const& grain, StoreWrite const& write,
                                      CommitResult result)
{
    if (result.status != StoreStatus::unknown ||
        grain.runtime().should_inject(bugs::repeats_unknown_claim)) {
        co_return CommitResult{StoreStatus::unavailable};
    }
    grain.runtime().get<GrainMetrics>().store_errors.increment("commit");
    PolledTask<LoadResult> settling = settle_claim(grain, write);
    LoadResult found = co_await settling;
    if (found.status != StoreStatus::done) {
        co_return CommitResult{StoreStatus::unknown, 0, std::move(found.failure)};
    }
    bool const is_stored = found.row.write_id == write.write_id;
    co_return CommitResult{is_stored ? StoreStatus::done : StoreStatus::unavailable};
}

} // namespace

// -- 1. The grain adds a commit

void CommitQueue::add(Commit&& commit, EffectBuffer& effects)
{
    {
        LockGuard const guard(lock_);
        if (state() == State::failed) {
            return fail_spans(commit, failure_->error);
        }
        if (state() == State::open) {
            if (next_ == nullptr) {
                next_ = std::make_unique<Waiting>();
            }
            if (next_->commit.row && grain_.runtime().should_inject(bugs::merge_drops_guests)) {
                next_->commit.row->guests.reset();
            }
            if (next_->commit.row && next_->commit.row->tables &&
                grain_.runtime().should_inject(bugs::merge_drops_entries)) {
                next_->commit.row->tables.reset();
            }
            merge_commit(next_->commit, std::move(commit));
            ++turns_;
            return next_->effects.append(effects);
        }
        state_.store(State::open, std::memory_order_relaxed);
        effects_.append(effects);
    }
    grain_.runtime().begin_pending();
    ++grain_.storage().committing_grains;
    begin(std::move(commit));
}

void CommitQueue::add(EffectBuffer& effects)
{
    if (effects.empty()) {
        return;
    }
    State found{};
    {
        LockGuard const guard(lock_);
        if (found = state(); found == State::open) {
            ++turns_;
            return (next_ != nullptr ? next_->effects : effects_).append(effects);
        }
    }
    if (found == State::stored) {
        effects.release();
    }
}

void CommitQueue::await(PolledTask<CommitResult> write)
{
    JANUS_ASSERT(state() == State::stored && !in_flight_.row);
    state_.store(State::open, std::memory_order_release);
    grain_.runtime().begin_pending();
    ++grain_.storage().committing_grains;
    retry_ = std::move(write);
    is_retrying_.store(true, std::memory_order_release);
    poll();
}

// During an outage, an ask that stays in the mailbox can still expire without having run.
bool CommitQueue::is_full()
{
    LockGuard const guard(lock_);
    return is_retrying() || turns_ >= GrainThresholds::max_queued_turns() ||
           (next_ != nullptr && next_->commit.row &&
            size_with_entries(*next_->commit.row) >= GrainThresholds::max_queued_bytes());
}

std::uint64_t CommitQueue::etag() const
{
    JANUS_ASSERT(state() == State::stored);
    return etag_;
}

CommitQueue::Failure const& CommitQueue::failure() const
{
    JANUS_ASSERT(state() == State::failed);
    return *failure_;
}

// -- 2. The row is written

void CommitQueue::begin(Commit&& commit)
{
    in_flight_ = std::move(commit);
    if (in_flight_.row) {
        prepare_replicas(0);
    } else {
        write_replicas(0);
    }
}

// Prepares the replicas from the index `first` on, one after the other.
void CommitQueue::prepare_replicas(std::size_t first)
{
    if (first == in_flight_.replicas.size()) {
        return write_row();
    }
    ReplicaWrite const& write = in_flight_.replicas[first];
    std::shared_ptr<Replica> const replica = write.replica;
    replica->prepare(write, in_flight_.row->write_id,
                     [self = shared_from_this(), first](std::optional<AskError> error) {
                         if (error) {
                             self->fail({*std::move(error), {}});
                         } else {
                             self->prepare_replicas(first + 1);
                         }
                     });
}

// The store gets a copy of the write, because the original may have to be repeated.
void CommitQueue::write_row()
{
    in_flight_.row->expect_etag = etag_;
    if (in_flight_.row->bytes.size() >= large_value) {
        in_flight_.row->bytes.share();
        grain_.store_gate().note_write(grain_.type(), in_flight_.row->bytes.size());
    }
    if (Runtime& runtime = grain_.runtime();
        runtime.get<GrainMetrics>().commit_duration.is_enabled()) {
        sent_at_ = nanoseconds(runtime.elapsed_nanoseconds());
    }
    request_number_ = grain_.store_gate().load().begin_request();
    CompletionQueue& completions = grain_.storage().completions();
    if (!completions.is_worthwhile()) {
        return store_->commit(*in_flight_.row, [self = shared_from_this()](CommitResult result) {
            self->end_request();
            if (result.status == StoreStatus::done) {
                self->on_row_written();
            } else {
                self->on_row_failed(std::move(result));
            }
        });
    }
    self_ = shared_from_this();
    store_->commit(*in_flight_.row, [this, &completions](CommitResult result) {
        end_request();
        if (result.status == StoreStatus::done) {
            completions.add(*this);
        } else {
            std::exchange(self_, nullptr)->on_row_failed(std::move(result));
        }
    });
}

void CommitQueue::end_request() const
{
    grain_.store_gate().load().end_request(request_number_);
}

void CommitQueue::complete()
{
    std::exchange(self_, nullptr)->on_row_written();
}

// -- 3. A failed write is repeated

void CommitQueue::on_row_failed(CommitResult result)
{
    Cell& cell = grain_.cell();
    if (result.status == StoreStatus::conflict && in_flight_.row->guests) {
        result.failure.text = "a transaction was not stored, probably because one of its grains "
                              "has stopped waiting for the store or has lost its node.";
    }
    retry_ = in_flight_.row->claim && !grain_.runtime().should_inject(bugs::retries_claiming_write)
                 ? settle_write(grain_, *in_flight_.row, std::move(result))
                 : retry_write(grain_, *store_, *in_flight_.row, std::move(result));
    is_retrying_.store(true, std::memory_order_release);
    wake(cell);
}

void CommitQueue::poll()
{
    if (!is_retrying() || !retry_->poll()) {
        return;
    }
    CommitResult result = retry_->take();
    retry_.reset();
    is_retrying_.store(false, std::memory_order_relaxed);
    if (result.status == StoreStatus::done && !in_flight_.row) { // see `await`
        etag_ = result.etag;
        return finish();
    }
    if (result.status == StoreStatus::done) {
        return on_row_written();
    }
    if (in_flight_.row && in_flight_.row->claim && result.status != StoreStatus::unknown) {
        return fail({AskError{AskError::Restarting{}}, {}, in_flight_.row->write_id});
    }
    grain_.storage().outage().report_permanent(grain_.text(), result.failure);
    bool const maybe_committed = result.status == StoreStatus::unknown || in_flight_.continues_turn;
    AskError const error{AskError::StorageFailed{.maybe_committed = maybe_committed,
                                                 .is_permanent = {result.failure.is_row_specific}}};
    fail({error, std::move(result.failure), in_flight_.row ? in_flight_.row->write_id : 0});
}

void CommitQueue::stop_retrying(AskError const& error)
{
    if (is_retrying()) {
        retry_.reset();
        is_retrying_.store(false, std::memory_order_relaxed);
        fail({error, {}});
    }
}

// -- 4. The replicas are written

void CommitQueue::on_row_written()
{
    if (sent_at_) {
        Runtime& runtime = grain_.storage().runtime(); // The cell is seldom in this thread's cache.
        runtime.get<GrainMetrics>().commit_duration.observe(
            nanoseconds(runtime.elapsed_nanoseconds()) - *sent_at_);
    }
    grain_.note_store_success(StoreAccess::write);
    ++etag_;
    stored_write_id_.store(in_flight_.row->write_id, std::memory_order_release);
    if (in_flight_.row->bytes.size() >= large_value) {
        std::exchange(in_flight_.row->bytes, {}); // the store's callback may outlast the next turn
    }
    write_replicas(0);
}

// Writes to the replicas from the index `first` on, one after the other.
void CommitQueue::write_replicas(std::size_t first)
{
    if (first == in_flight_.replicas.size()) {
        return finish();
    }
    ReplicaWrite& write = in_flight_.replicas[first];
    std::shared_ptr<Replica> const replica = write.replica;
    replica->write(std::move(write),
                   [self = shared_from_this(), first](std::optional<AskError> error) {
                       if (error) {
                           self->fail({*std::move(error), {}});
                       } else {
                           self->write_replicas(first + 1);
                       }
                   });
}

// -- 5. The commit ends

// The state stays `open` until the last effect is released, so that the effects of a later turn
// cannot overtake it.
void CommitQueue::finish()
{
    Cell& cell = grain_.cell();
    Runtime& runtime = grain_.runtime();
    GrainStorage& storage = grain_.storage();
    in_flight_.spans.clear();
    std::unique_ptr<Waiting> next;
    for (EffectBuffer stored;; stored.release()) {
        LockGuard const guard(lock_);
        stored.append(effects_);
        if (stored.empty()) {
            turns_ = 0;
            if ((next = std::move(next_))) {
                effects_.append(next->effects);
            } else {
                state_.store(State::stored, std::memory_order_release);
            }
            break;
        }
    }
    wake(cell);
    if (next != nullptr) {
        begin(std::move(next->commit));
    } else {
        --storage.committing_grains;
        runtime.end_pending();
    }
}

void CommitQueue::fail(Failure failure)
{
    Cell& cell = grain_.cell();
    Runtime& runtime = grain_.runtime();
    if (auto const name_of = grain_.type().kind->message_name; in_flight_.send != 0) {
        log_dead_letter(grain_, name_of(in_flight_.send), failure.error);
    }
    fail_spans(in_flight_, failure.error);
    --grain_.storage().committing_grains;
    failure_ = std::make_unique<Failure>(std::move(failure));
    {
        LockGuard const guard(lock_);
        state_.store(State::failed, std::memory_order_release);
    }
    effects_.drop(failure_->error);
    if (next_ != nullptr) {
        fail_spans(next_->commit, failure_->error);
        // The later turns have reached no destination.
        next_->effects.drop(next_->commit.continues_turn
                                ? failure_->error
                                : AskError{AskError::StorageFailed{false}});
    }
    wake(cell);
    runtime.end_pending();
}

// -- CompletionQueue

class CompletionQueue::Runner final : public Service {
public:
    Runner(Cell& cell, CompletionQueue& queue) : Service(cell), queue_(queue) {}

    std::string_view name() const noexcept override { return "commits"; }
    bool has_work() noexcept override
    {
        LockGuard const guard(queue_.lock_);
        return !queue_.waiting_.empty();
    }
    Turn work() override
    {
        {
            LockGuard const guard(queue_.lock_);
            queue_.waiting_.swap(running_);
        }
        std::ranges::for_each(running_, &CommitQueue::complete);
        running_.clear();
        current().worker->push_back(cell()); // the grains that were just woken run first
        return Turn::over;
    }

private:
    CompletionQueue& queue_;
    std::vector<CommitQueue*> running_; // swapped with the queue's vector to reuse memory
};

bool CompletionQueue::is_worthwhile() const
{
    return runtime_.awaits_many() && runtime_.executor() == nullptr;
}

void CompletionQueue::add(CommitQueue& commits)
{
    if (LockGuard const guard(lock_); !is_closed_) {
        waiting_.push_back(&commits);
        if (runner_ == nullptr) {
            runner_ = &start_service<Runner>(runtime_, *this).cell();
        } else if (waiting_.size() == 1) {
            wake(*runner_);
        }
        return;
    }
    commits.complete();
}

void CompletionQueue::close()
{
    std::vector<CommitQueue*> left;
    {
        LockGuard const guard(lock_);
        is_closed_ = true;
        left.swap(waiting_);
    }
    std::ranges::for_each(left, &CommitQueue::complete);
}

} // namespace janus::detail
