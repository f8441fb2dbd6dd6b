#pragma once
// KeyedCalls is the grain's side of `ask` with a key. It replies to a repeated call from the stored
// replies, and stores the reply to a new call in the commit of its turn. Only the grain's turns use
// it.

#include <deque>

#include "commit/grain_context.hpp"
#include "delivery/post_state.hpp"
#include "message/owned_envelope.hpp"
#include "parts/posts/post_messages.hpp"

namespace janus::detail {

class KeyedCalls {
public:
    /// Both arguments must outlive this object.
    KeyedCalls(GrainContext const& grain, PostState& state) : grain_(grain), state_(state) {}

    void accept(KeyedCall call);
    /// Replies to calls until it finds one that the grain must handle. Call it just before a
    /// commit, which releases the replies.
    void prepare_turn();
    bool is_idle() const { return calls_.empty(); }
    bool has_turn() const { return message_ != nullptr; }
    /// Returns the message of the call that was found.
    OwnedEnvelope begin_turn() { return std::move(message_); }
    /// Returns the request of that call's caller.
    ReplySlot& request() const { return *calls_.front().reply.reply_slot(); }
    /// Stores the reply to that call, and sends it.
    void finish_turn(KeyedReply reply);
    /// Fails the call whose handler is running.
    void fail_turn(AskError const& error);
    /// Tells the callers of the waiting calls to repeat them, because the incarnation is ending.
    void fail_waiting();

private:
    void examine(KeyedCall& call);
    Option<AskError> find_overload() const;

    GrainContext const& grain_;
    PostState& state_;
    std::deque<KeyedCall> calls_;
    OwnedEnvelope message_; // of the first call, until its handler begins
    Duration next_expiry_;  // a time of `GrainContext::now`
};

} // namespace janus::detail
