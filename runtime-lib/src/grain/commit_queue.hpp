#pragma once
// CommitQueue holds the pending writes of one grain, and the effects that wait for them. One write
// is in flight at a time. The writes of later turns are merged into the next one (group commit), so
// that a busy grain does not wait for the disk after each request. If a write fails, all later
// writes fail too. The grain's turn adds writes. The store's thread or a worker completes them and
// wakes the grain's cell.

#include <atomic>
#include <memory>

#include <janus/store.hpp>

#include "grain/completion_queue.hpp"
#include "grain/store_outage_log.hpp"
#include "message/effect_buffer.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

class CommitQueue : public std::enable_shared_from_this<CommitQueue> {
public:
    enum class State : std::uint8_t { stored, open, failed };

    CommitQueue(Cell& cell, Store& store, StoreOutageLog& outage_log, CompletionQueue& completions,
                std::uint64_t etag)
        : cell_(cell), store_(store), outage_log_(outage_log), completions_(completions),
          etag_(etag)
    {}

    // Both overloads take over the effects, and release them in order once all writes so far are
    // stored.
    void add(StoreWrite write, EffectBuffer& effects);
    void add(EffectBuffer& effects);

    State state() const noexcept { return state_.load(std::memory_order_acquire); }
    // Returns true if so much is queued that the grain should not begin another turn.
    bool is_full();

    // Returns the row's etag. It is valid in the state `stored`.
    std::uint64_t etag() const { return etag_; }
    // Returns whether the write may have happened anyway. It is valid in the state `failed`.
    bool maybe_stored() const { return maybe_stored_; }
    StoreFailure const& failure() const { return failure_; }

private:
    friend CompletionQueue;

    struct Waiting {
        StoreWrite write;
        EffectBuffer effects;
    };

    void send(StoreWrite write);
    void complete(CommitResult result);
    void committed(CommitResult result);
    void on_row_read(LoadResult const& result);
    void on_stored();
    void fail();
    void close();

    Cell& cell_;
    Store& store_;
    StoreOutageLog& outage_log_;
    CompletionQueue& completions_;

    // These members describe the write in flight.
    std::shared_ptr<CommitQueue> self_; // keeps this alive in the completion queue
    StoreKey key_;
    std::uint64_t etag_;
    std::uint64_t write_id_ = 0;
    std::int64_t sent_ = 0; // the start time in nanoseconds, or 0 if metrics are off
    bool maybe_stored_ = false;
    StoreFailure failure_;

    Lock lock_;
    std::atomic<State> state_{State::stored};
    std::uint32_t turns_ = 0; // turns since the write in flight began
    EffectBuffer effects_;    // effects that wait for the write in flight
    std::unique_ptr<Waiting> next_;
};

} // namespace janus::detail
