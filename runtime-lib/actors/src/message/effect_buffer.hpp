#pragma once
// EffectBuffer holds the messages and replies of a durable turn back until its commit. While
// `current().effects` points to a buffer, everything that the turn sends goes into it.

#include <atomic>
#include <cstdint>
#include <map>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

#include "observe/span_context.hpp"

namespace janus::detail {

class RecentReceivers;
class TaskEffects;
struct AtomicEffects;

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
    // Holds back a reply that is already stored in the slot, and keeps the slot alive.
    void hold_reply(ReplySlot& slot);
    /// Works like `hold_reply` for an AfterCommit that sends a message, such as a publication. It
    /// counts for `holds_message`, so that a grain commits and releases it before a wait.
    void hold_sending(ReplySlot& sending);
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

} // namespace janus::detail
