#pragma once
// CommitQueue: the writes of one grain on their way to the store, with the effects that wait for
// them. One is in flight; those of later turns merge into the next (group commit), so that a busy
// grain does not wait for the disk after each request. If one fails, so do all behind it. The
// grain's turn adds, the store's thread or a worker finishes and wakes the grain.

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

    // Both take over the effects, and let them out in order when all written so far is stored.
    void add(StoreWrite write, EffectBuffer& effects);
    void add(EffectBuffer& effects);

    State state() const noexcept { return state_.load(std::memory_order_acquire); }
    // No further turn should begin.
    bool is_full();

    // Of the row, once stored.
    std::uint64_t etag() const { return etag_; }
    // Once failed: whether the write may have happened all the same.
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

    // Of the write in flight.
    std::shared_ptr<CommitQueue> self_; // for the completion queue; the grain may end meanwhile
    StoreKey key_;
    std::uint64_t etag_;
    std::uint64_t write_id_ = 0;
    std::int64_t sent_ = 0; // when, if there are metrics
    bool maybe_stored_ = false;
    StoreFailure failure_;

    Lock lock_;
    std::atomic<State> state_{State::stored};
    std::uint32_t turns_ = 0; // since the write in flight
    EffectBuffer effects_;    // that wait for it
    std::unique_ptr<Waiting> next_;
};

} // namespace janus::detail
