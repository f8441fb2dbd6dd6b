#pragma once
// Takes the commits of a grain to the store and to its replicas, and then releases the effects that
// have waited for them.

#include <atomic>
#include <cstdint>
#include <functional>
#include <memory>
#include <optional>
#include <string>
#include <vector>

#include <janus/detail/message/cell.hpp>
#include <janus/store.hpp>
#include <janus/values/errors/ask_error.hpp>

#include "commit/grain_context.hpp"
#include "message/effect_buffer.hpp"
#include "seams/lock.hpp"
#include "spans/span.hpp"
#include "task/polled_task.hpp"

namespace janus::detail {

struct ReplicaWrite;

/// A destination of commits besides the store, such as the memory of another node.
class Replica {
public:
    /// Receives nothing if the replica has the bytes, and otherwise the error for the callers.
    using Done = std::function<void(std::optional<AskError>)>;

    virtual ~Replica() = default;
    /// Starts a write, and calls `done` exactly once, on any thread. The replica repeats the write
    /// after transient failures, because an error ends the grain's incarnation. A grain has one
    /// write in flight at a time, and any thread may start it.
    virtual void write(ReplicaWrite write, Done done) = 0;
    /// Makes sure that a later reader sees `write` if the grain's row then has `write_id`. It works
    /// like `write`. A replica that cannot outlive this process needs no preparation.
    virtual void prepare(ReplicaWrite const& /*write*/, std::uint64_t /*write_id*/, Done done)
    {
        done(std::nullopt);
    }
};

/// The part of a commit that goes to one replica.
struct ReplicaWrite {
    std::shared_ptr<Replica> replica;
    std::string bytes;
    bool appends = false; ///< The bytes extend the earlier ones instead of replacing them.
};

/// Returns true if the error means that the state cannot be encoded, or that the store rejects it.
inline bool is_unstorable(AskError const& error)
{
    auto const* const storage = get_if<AskError::StorageFailed>(&error.value);
    return storage != nullptr && storage->is_permanent.value;
}

/// A Commit is everything that must be in a safe place before the effects of a turn may leave. It
/// goes to the grain's row in the store, and then to each replica. If it has both, the replicas are
/// prepared first, and the write of the row decides the outcome, as in a two-phase commit.
struct Commit {
    /// The queue fills in `expect_etag`. A commit that concerns only replicas has no row.
    std::optional<StoreWrite> row;
    std::vector<ReplicaWrite> replicas = {};
    /// True if the same handler has committed before, so that a failure leaves it partly done.
    bool continues_turn = false;
    /// The number (see `Cell::handled`) of the one-way message that caused the commit, or 0.
    std::uint8_t send = 0;
    /// One span for each sampled turn whose changes the commit holds.
    std::vector<Span> spans = {};
    /// True if the row may never be written, so that a part must not assume that it is stored.
    bool is_preview = false;

    /// Returns true if the commit writes a row that holds the user's state.
    bool stores_fields() const { return row && !row->erase && row->revision != no_fields_revision; }
};

/// CommitQueue holds the pending commits of one grain, and the effects that wait for them. One
/// commit is in flight at a time. The commits of later turns are merged into the next one (group
/// commit), so that a busy grain does not wait for the disk after each request. A write is repeated
/// after a transient failure. After a permanent one, all later commits fail too.
///
/// The grain's turns add commits and drive the repetitions. The store's thread or a worker
/// completes a commit and wakes the grain's cell.
class CommitQueue : public std::enable_shared_from_this<CommitQueue> {
public:
    enum class State : std::uint8_t {
        stored, ///< All commits have reached their destinations, and their effects have left.
        open,   ///< A commit is in flight, or its effects are being released.
        failed  ///< A commit has failed permanently. This state is final.
    };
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
    /// Keeps a new queue open until `write` has finished, which is polled like a repeated write
    /// and so outlives the incarnation. It yields `done` with the row's etag, or else a failure.
    void await(PolledTask<CommitResult> write);

    State state() const noexcept { return state_.load(std::memory_order_acquire); }
    /// Returns true if the store has failed the write in flight, which is now being repeated.
    bool is_retrying() const noexcept { return is_retrying_.load(std::memory_order_acquire); }
    /// Returns true if the grain should not begin another turn until it is woken.
    bool is_full();
    /// Continues the repetition of a write, if there is one. Call it whenever the cell is woken.
    void poll();
    /// Fails all commits with `error` if a write is being repeated.
    void stop_retrying(AskError const& error);

    /// Returns the `write_id` of the last write that this queue has stored, or 0.
    std::uint64_t stored_write_id() const { return stored_write_id_.load(); }
    /// Returns the row's etag. Call it in the state `stored`.
    std::uint64_t etag() const;
    /// Returns why the queue has failed. Call it in the state `failed`.
    Failure const& failure() const;

private:
    friend class CompletionQueue;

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
    std::atomic<std::uint64_t> stored_write_id_{0};

    Lock lock_;
    std::atomic<State> state_{State::stored};
    std::uint32_t turns_ = 0; // turns since the commit in flight began
    EffectBuffer effects_;    // effects that wait for the commit in flight
    std::unique_ptr<Waiting> next_;
};

/// CompletionQueue hands finished commits from the store's thread to a worker. This pays off under
/// load, because the store's thread limits the node's write rate, and the effects to release are
/// already in the workers' CPU caches.
class CompletionQueue {
public:
    explicit CompletionQueue(Runtime& runtime) : runtime_(runtime) {}

    /// Returns true if the node is busy enough for the handover to pay off.
    bool is_worthwhile() const;
    /// Completes the stored write of `commits` on a worker. Any thread may call it.
    void add(CommitQueue& commits);
    /// Call this after the workers have stopped. `add` then completes commits on the calling
    /// thread.
    void close();

private:
    class Runner;

    Runtime& runtime_;
    Lock lock_;
    Cell* runner_ = nullptr; // created on first use
    bool is_closed_ = false;
    std::vector<CommitQueue*> waiting_;
};

} // namespace janus::detail
