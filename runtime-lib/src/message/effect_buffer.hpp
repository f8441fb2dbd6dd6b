#pragma once
// EffectBuffer: the messages and answers of a durable turn, kept until its commit. While
// `current().effects` names one, everything the turn sends goes here instead of out.

#include <map>
#include <memory>
#include <utility>
#include <vector>

#include <janus/detail/message/address.hpp>
#include <janus/detail/message/envelope.hpp>
#include <janus/detail/message/reply_slot.hpp>

namespace janus::detail {

class RecentReceivers;

class EffectBuffer {
public:
    EffectBuffer() = default;
    EffectBuffer(EffectBuffer const&) = delete;
    EffectBuffer& operator=(EffectBuffer const&) = delete;
    ~EffectBuffer() { drop(AskError{AskError::ActorCrashed{}}); }

    bool empty() const { return effects_.empty(); }
    bool holds_message() const;
    /// Holds a message back. One that `is_admitted` has been promised a place in the mailbox, and
    /// gets it even if the mailbox fills up before the commit.
    void hold_message(Address to, Envelope* envelope, bool is_admitted);
    /// Returns how much the held messages will add to the mailbox of the receiver.
    Level held_for(Address receiver);
    // The answer is stored in the slot but not yet visible. Keeps the slot alive.
    void hold_reply(ReplySlot& slot);
    // Takes over what another one holds, behind our own.
    void append(EffectBuffer& other);
    // Lets everything out, in order. Any thread.
    void release() noexcept;
    // Nothing was done: messages vanish, and who waits for an answer gets the error.
    void drop(AskError const& reason) noexcept;

    // Learns of each message that is no request. Null unless the sender may move to another node.
    RecentReceivers* receivers = nullptr;

private:
    struct Effect {
        Address to;
        Envelope* envelope;
        ReplySlot* reply;
        bool is_admitted = false;
    };
    // Sums for `held_for`, which most turns never need.
    struct Totals {
        std::size_t counted = 0; // the length of the prefix of effects_ that is included
        std::map<std::pair<Cell const*, std::uint32_t>, Level> by_receiver;
    };

    std::vector<Effect> take_all() noexcept;

    std::vector<Effect> effects_;
    std::unique_ptr<Totals> totals_;
};

} // namespace janus::detail
