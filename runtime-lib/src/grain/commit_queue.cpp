#include "grain/commit_queue.hpp"

#include <janus/detail/message/cell.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

namespace {

void merge(StoreWrite& earlier, StoreWrite later)
{
    if (later.appends) {
        later.bytes = std::move(earlier.bytes) + later.bytes;
        later.appends = earlier.appends;
    }
    earlier = std::move(later);
}

} // namespace

// If the queue has failed, the effects stay with the turn, which drops them when it sees the
// failure.
void CommitQueue::add(StoreWrite write, EffectBuffer& effects)
{
    {
        LockGuard const guard(lock_);
        if (state() == State::failed) {
            return;
        }
        if (state() == State::open) {
            if (next_ == nullptr) {
                next_ = std::make_unique<Waiting>();
                next_->write.appends = true;
            }
            merge(next_->write, std::move(write));
            ++turns_;
            return next_->effects.append(effects);
        }
        state_.store(State::open, std::memory_order_relaxed);
        effects_.append(effects);
    }
    key_ = write.key;
    cell_.runtime->begin_pending();
    send(std::move(write));
}

void CommitQueue::add(EffectBuffer& effects)
{
    if (effects.empty()) {
        return;
    }
    {
        LockGuard const guard(lock_);
        if (state() == State::open) {
            ++turns_;
            return (next_ != nullptr ? next_->effects : effects_).append(effects);
        }
    }
    if (state() == State::stored) {
        effects.release();
    }
}

bool CommitQueue::is_full()
{
    constexpr std::uint32_t max_turns = 256;
    constexpr std::size_t max_bytes = std::size_t{1} << 20;
    LockGuard const guard(lock_);
    return turns_ >= max_turns || (next_ != nullptr && next_->write.bytes.size() >= max_bytes);
}

void CommitQueue::send(StoreWrite write)
{
    write.expect_etag = etag_;
    write_id_ = write.write_id;
    sent_ = cell_.runtime->metrics.commit_duration.is_enabled()
                ? cell_.runtime->elapsed_nanoseconds()
                : 0;
    if (!completions_.is_worthwhile()) {
        return store_.commit(std::move(write), [self = shared_from_this()](CommitResult result) {
            self->committed(std::move(result));
        });
    }
    self_ = shared_from_this();
    store_.commit(std::move(write), [this, &completions = completions_](CommitResult result) {
        result.status == StoreStatus::done ? completions.add(*this) : complete(std::move(result));
    });
}

void CommitQueue::complete(CommitResult result)
{
    std::exchange(self_, nullptr)->committed(std::move(result));
}

void CommitQueue::committed(CommitResult result)
{
    failure_ = std::move(result.failure);
    if (sent_ != 0) {
        cell_.runtime->metrics.commit_duration.observe(
            nanoseconds(cell_.runtime->elapsed_nanoseconds() - sent_));
    }
    if (result.status == StoreStatus::done) {
        on_stored();
    } else if (result.status == StoreStatus::unknown) {
        store_.read(key_, [self = shared_from_this()](LoadResult row) { self->on_row_read(row); });
    } else {
        fail();
    }
}

// Resolves an unknown outcome. The row's `write_id` shows whether the write happened, unless a new
// owner has overwritten it since.
void CommitQueue::on_row_read(LoadResult const& result)
{
    bool const is_known = result.status == StoreStatus::done;
    if (is_known && result.row.write_id == write_id_) {
        return on_stored();
    }
    maybe_stored_ = !is_known || result.row.etag > etag_ + 1;
    fail();
}

// The state stays `open` until the last effect is released, so that the effects of a later turn
// cannot overtake it.
void CommitQueue::on_stored()
{
    outage_log_.end();
    ++etag_;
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
    if (next == nullptr) {
        return close();
    }
    wake(cell_);
    send(std::move(next->write));
}

void CommitQueue::fail()
{
    cell_.runtime->metrics.store_errors.increment("commit");
    {
        LockGuard const guard(lock_);
        state_.store(State::failed, std::memory_order_release);
    }
    effects_.drop(AskError{AskError::StorageFailed{maybe_stored_}});
    if (next_ != nullptr) {
        next_->effects.drop(AskError{AskError::StorageFailed{false}});
    }
    close();
}

void CommitQueue::close()
{
    Runtime& runtime = *cell_.runtime;
    wake(cell_);
    runtime.end_pending();
}

} // namespace janus::detail
