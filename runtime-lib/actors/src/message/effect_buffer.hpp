#pragma once
// A durable grain holds the messages and replies of a turn back until the turn is committed. This
// file has the buffer for these effects, the record of their receivers, and the queue through which
// the grain's tasks add theirs.

#include <atomic>
#include <cstdint>
#include <functional>
#include <map>
#include <memory>
#include <optional>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>
#include <janus/detail/scheduler/current.hpp>

#include "observe/span_context.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

// -- callbacks and receivers

// AfterCommit is a callback that is held like a reply, so that it runs when a grain's commit
// releases the turn's effects. The EffectBuffer owns it.
class AfterCommit final : public ReplySlot, ReplyListener {
public:
    /// `on_drop` runs instead of `work` if the effects are dropped. Both may run on any thread.
    explicit AfterCommit(std::function<void()> work, std::function<void()> on_drop = {})
        : ReplySlot(own_operations), work_(std::move(work)), on_drop_(std::move(on_drop))
    {
        listener = this;
        owners = 0;
    }

private:
    void answered() noexcept override { work_(); }
    static void drop(ReplySlot& slot, AskError)
    {
        if (auto const& on_drop = static_cast<AfterCommit&>(slot).on_drop_) {
            on_drop();
        }
    }
    static void destroy(ReplySlot* slot) noexcept { delete static_cast<AfterCommit*>(slot); }
    static constexpr ReplyOperations own_operations{&drop, &destroy, /*is_request=*/false};

    std::function<void()> const work_;
    std::function<void()> const on_drop_;
};

// RecentReceivers tracks the grains and nodes to which one sender's messages may still be in
// transit. Use it only in the sender's turns.
class RecentReceivers {
public:
    // The time after which a message is assumed to have arrived.
    static constexpr std::int64_t max_transit_ms = 1'000;

    explicit RecentReceivers(Runtime& runtime) : runtime_(runtime) {}

    // Records the receiver of a message that is held back until a commit.
    void add(Address receiver);
    // Records that all held messages have now been sent.
    void note_released();
    // Returns whether all messages have arrived. Call it and `take` only while the sender holds
    // no message back.
    bool poll_arrival();
    // Removes and returns the remaining receivers, with one representative for each remote node.
    std::vector<Address> take();

private:
    using Key = std::pair<std::uint64_t, std::uint32_t>; // a node, or a grain
    struct Sent {
        Address receiver;
        std::int64_t at;
    };

    void forget_arrived();

    Runtime& runtime_;
    std::vector<Address> held_;
    std::map<Key, Sent> last_;
    std::size_t kept_ = 0; // the size of last_ after the last clean-up
};

// -- the buffer

class TaskEffects;
struct AtomicEffects;

// While a WithoutCommit exists, the messages and replies of this thread leave at once, instead of
// waiting for the turn's commit. Do not keep one across a suspension.
class WithoutCommit {
public:
    WithoutCommit() noexcept : effects_(std::exchange(current().effects, nullptr)) {}
    WithoutCommit(WithoutCommit const&) = delete;
    WithoutCommit& operator=(WithoutCommit const&) = delete;
    ~WithoutCommit() { current().effects = effects_; }

private:
    EffectBuffer* const effects_;
};

// EffectBuffer holds the messages and replies of a durable turn back until its commit. While
// `current().effects` points to a buffer, everything that the turn sends goes into it.
class EffectBuffer {
public:
    EffectBuffer() = default;
    EffectBuffer(EffectBuffer const&) = delete;
    EffectBuffer& operator=(EffectBuffer const&) = delete;
    ~EffectBuffer() { drop(AskError{AskError::ActorCrashed{}}); }

    std::size_t size() const { return effects_.size(); }
    bool empty() const { return effects_.empty(); }
    bool holds_message() const;
    /// Returns whether the buffer holds more than one turn may send.
    bool is_overfull() const;
    /// Holds a message back. One that `is_admitted` has been promised a place in the mailbox, and
    /// gets it even if the mailbox fills up before the commit.
    void hold_message(Address to, Envelope* envelope, bool is_admitted);
    /// Returns how much the held messages will add to the mailbox of the receiver.
    Level held_for(Address receiver);
    /// Calls `visit(envelope)` for each held message to the receiver.
    template <class Visit> void for_each_message_to(Address receiver, Visit visit)
    {
        for (Effect const& effect : effects_) {
            if (effect.envelope != nullptr && effect.to == receiver) {
                visit(*effect.envelope);
            }
        }
    }
    /// Calls `visit(envelope, slot)` for each effect. One of the two pointers is null.
    template <class Visit> void for_each_effect(Visit visit) const
    {
        for (Effect const& effect : effects_) {
            visit(effect.envelope, effect.reply);
        }
    }
    // Holds back a reply that is already stored in the slot, and keeps the slot alive.
    void hold_reply(ReplySlot& slot) { hold_slot(slot, /*is_sending=*/false); }
    /// Works like `hold_reply` for an AfterCommit that sends a message, such as a publication. It
    /// counts for `holds_message`, so that a grain commits and releases it before a wait.
    void hold_sending(ReplySlot& sending) { hold_slot(sending, /*is_sending=*/true); }
    /// Replaces a held reply with an error, which is held too. Call it in the buffer's own turn.
    void replace_reply(ReplySlot& slot, AskError const& error);
    // Moves the other buffer's effects to the end of this buffer.
    void append(EffectBuffer& other);
    /// Takes over the effects of a buffer with the same `clock`, and orders all effects by it.
    void merge(EffectBuffer& other);
    // Delivers all effects in order. Any thread may call it.
    void release() noexcept;
    // Discards all effects. Messages are dropped, and replies are replaced with `reason`.
    void drop(AskError const& reason) noexcept;

    /// The latest ask that went through this buffer. A slot does not know its receiver, because
    /// recording that would slow down the asks of all actors. The slot may have been freed.
    struct {
        ReplySlot const* slot = nullptr;
        Address to;
    } last_ask;
    // Records the receivers of one-way messages. It is null unless the sender may migrate.
    RecentReceivers* receivers = nullptr;
    /// Numbers the effects of a grain and its tasks. It is null until the grain starts a task.
    std::atomic<std::uint64_t>* clock = nullptr;
    /// Set in the buffer of a grain's task, which holds nothing itself.
    TaskEffects* task = nullptr;
    /// Set in the buffer of a grain during a turn that may still be undone.
    AtomicEffects* atomic = nullptr;
    /// The span of a sampled turn, from the end of its handler until the grain starts its commit.
    std::unique_ptr<SpanContext> ended_turn;

private:
    // A turn that holds more crashes with P006 at its next yield, before it exhausts the memory.
    static constexpr std::size_t max_effects = 2'000'000;
    static constexpr std::size_t max_bytes = std::size_t{1} << 30;

    struct Effect {
        Address to;
        Envelope* envelope;
        ReplySlot* reply;
        bool is_admitted = false;
        bool is_sending = false;  // see `hold_sending`
        std::uint64_t number = 0; // see `clock`
    };
    // Sums for `held_for`, which most turns never need.
    struct Totals {
        std::size_t counted = 0; // the length of the prefix of effects_ that is included
        std::map<std::pair<Cell const*, std::uint32_t>, Level> by_receiver;
    };

    void add(Effect effect);
    void hold_slot(ReplySlot& slot, bool is_sending);
    void note_receiver(Address to, Envelope const& envelope);
    std::vector<Effect> take_all() noexcept;

    std::vector<Effect> effects_;
    std::size_t bytes_ = 0; // the estimated size of the held messages
    std::unique_ptr<Totals> totals_;
};

/// The effects of an atomic turn that do not leave with its messages. Undoing the turn drops them.
struct AtomicEffects {
    EffectBuffer at_commit; ///< These wait for the turn's commit, even if the handler waits before.
    EffectBuffer at_wait;   ///< These take place when the handler waits or has succeeded.
    EffectBuffer at_end;    ///< These are released or dropped in the grain's turn, when it ends.
};

/// Returns whether `effects` belongs to a grain itself, which would commit if it paused at a send.
inline bool is_buffer_of_grain(EffectBuffer const* effects)
{
    return effects != nullptr && effects->task == nullptr;
}

// -- the effects of tasks
// The tasks of a grain may know values that the grain has not committed. They therefore pass their
// messages and replies to the grain, which releases them with its own after its next commit.

/// The state of the commits that were in flight at `mark_earlier_commits`.
enum class EarlierCommits : std::uint8_t { pending, stored, failed };

/// Carries effects from the tasks of one incarnation to their grain. Only the grain's turns call
/// the public members.
class TaskEffectQueue {
public:
    /// `own` is the grain's buffer. It must not be used after this queue is destroyed.
    TaskEffectQueue(Cell& grain, EffectBuffer& own);

    bool empty();
    /// Moves the effects to the grain's buffer, in the order in which the grain and its tasks made
    /// them. Returns whether there were any.
    bool move_to(EffectBuffer& own);
    /// Makes the tasks that start from now on count as tasks of the turn.
    void begin_atomic_turn();
    /// Works like `move_to`, but keeps the tasks that are older than the atomic turn apart.
    void split(EffectBuffer& of_turn, EffectBuffer& of_older_tasks);
    /// Drops what the tasks of the atomic turn have sent, and what they send from now on.
    void undo_atomic_turn(AskError const& reason);
    /// Drops all present and future effects. The first reason counts.
    void close(AskError const& reason);

    /// Releases the effects once the grain's commits so far are complete, or leaves them alone if
    /// one has failed. Any thread may call it.
    using AfterCommits = std::function<void(EffectBuffer&)>;
    /// Lets the tasks wait for the commits of a new queue.
    void follow_commits(AfterCommits after_commits);

private:
    friend class TaskEffects;

    struct AtomicTurn {
        bool is_undone = false;
    };

    std::size_t size() const { return of_turn_.size() + of_older_tasks_.size(); }
    void wake_paused();

    Cell& grain_;
    std::atomic<std::uint64_t> clock_{1};

    Lock lock_;
    std::shared_ptr<AtomicTurn> atomic_turn_ = std::make_shared<AtomicTurn>();
    EffectBuffer of_turn_; // from the tasks that have started since `begin_atomic_turn`
    EffectBuffer of_older_tasks_;
    std::vector<Cell*> paused_;
    std::optional<AskError> closed_with_;
    AfterCommits after_commits_; // empty before the first commit
};

/// One task's end of the queue. Only the turns of that task use it.
class TaskEffects {
public:
    /// For a task that the grain starts.
    explicit TaskEffects(std::shared_ptr<TaskEffectQueue> queue);
    /// For a task that another task starts.
    explicit TaskEffects(TaskEffects const* spawner);
    ~TaskEffects();

    /// Returns the buffer for `current().effects`, which passes each effect on at once.
    EffectBuffer& buffer() { return buffer_; }
    Cell const& grain() const { return queue_->grain_; }
    /// Moves the content of the buffer to the queue, and wakes the grain.
    void pass_on();
    /// Implements `EffectBuffer::held_for`.
    Level held_for(Address receiver);
    /// Returns true if the queue is full. The task's cell is then woken when it may continue.
    bool pause_if_queue_is_full(Cell& task);
    /// These implement `wait_for_earlier_commits`. Later commits do not prolong the wait.
    void mark_earlier_commits(Cell& task);
    EarlierCommits earlier_commits() const
    {
        return mark_ ? mark_->load() : EarlierCommits::stored;
    }

private:
    std::shared_ptr<TaskEffectQueue> const queue_;
    std::shared_ptr<TaskEffectQueue::AtomicTurn> const atomic_turn_;
    EffectBuffer buffer_;
    std::shared_ptr<std::atomic<EarlierCommits>> mark_;
};

} // namespace janus::detail
