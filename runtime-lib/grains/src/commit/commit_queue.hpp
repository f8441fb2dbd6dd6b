#pragma once
// CommitQueue holds the pending commits of one grain, and the effects that wait for them. One
// commit is in flight at a time. The commits of later turns are merged into the next one (group
// commit), so that a busy grain does not wait for the disk after each request. A write is repeated
// after a transient failure. After a permanent one, all later commits fail too.
//
// The grain's turns add commits and drive the repetitions. The store's thread or a worker completes
// a commit and wakes the grain's cell.

#include <atomic>
#include <memory>
#include <optional>

#include "commit/commit.hpp"
#include "commit/grain_context.hpp"
#include "message/effect_buffer.hpp"
#include "seams/lock.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

class CompletionQueue;

class CommitQueue : public std::enable_shared_from_this<CommitQueue> {
public:
    enum class State : std::uint8_t { stored, open, failed };
    struct Failure {
        AskError error;             ///< what the callers get
        StoreFailure cause;         ///< for the log; its text may be empty
        std::uint64_t write_id = 0; ///< of the write that the store has rejected, if any
    };

    /// `grain` must live for as long as the state is `open`. `store` may be null if no commit has
    /// a row.
    CommitQueue(GrainContext const& grain, Store* store, std::uint64_t etag)
        : grain_(grain), store_(store), etag_(etag)
    {}

    /// Both overloads take over the effects, and release them in order once all commits so far have
    /// reached all of their destinations. If the queue has failed, they leave the effects alone.
    /// The grain's tasks may call the second overload too.
    void add(Commit&& commit, EffectBuffer& effects);
    void add(EffectBuffer& effects);

    State state() const noexcept { return state_.load(std::memory_order_acquire); }
    /// Returns true if the store has failed the write in flight, which is now being repeated.
    bool is_retrying() const noexcept { return is_retrying_.load(std::memory_order_acquire); }
    /// Returns true if the grain should not begin another turn until it is woken.
    bool is_full();
    /// Continues the repetition of a write, if there is one. Call it whenever the cell is woken.
    void poll();
    /// Fails all commits with `error` if a write is being repeated.
    void stop_retrying(AskError const& error);

    /// Returns the row's etag. Call it in the state `stored`.
    std::uint64_t etag() const;
    /// Call it in the state `failed`.
    Failure const& failure() const;

private:
    friend CompletionQueue;

    struct Waiting {
        Commit commit;
        EffectBuffer effects;
    };

    void begin(Commit&& commit);
    void prepare_replicas(std::size_t first);
    void write_row();
    void end_request() const;
    void complete();
    void on_row_failed(CommitResult result);
    void on_row_written();
    void write_replicas(std::size_t first);
    void finish();
    void fail(Failure failure);

    GrainContext const& grain_;
    Store* const store_;

    // The thread that is working on the commit in flight owns these members.
    Commit in_flight_;
    std::uint64_t etag_;
    std::uint64_t request_number_ = 0;  // see StoreLoad
    std::optional<Duration> sent_at_;   // set only if metrics are enabled
    std::shared_ptr<CommitQueue> self_; // keeps this alive in the completion queue
    std::unique_ptr<Failure> failure_;
    // The store's thread creates the task, and `is_retrying_` hands it to the grain's turns.
    std::optional<PolledTask<CommitResult>> retry_;
    std::atomic<bool> is_retrying_{false};

    Lock lock_;
    std::atomic<State> state_{State::stored};
    std::uint32_t turns_ = 0; // turns since the commit in flight began
    EffectBuffer effects_;    // effects that wait for the commit in flight
    std::unique_ptr<Waiting> next_;
};

} // namespace janus::detail
