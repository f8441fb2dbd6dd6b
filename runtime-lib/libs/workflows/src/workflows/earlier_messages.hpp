#pragma once
// EarlierMessages makes the timeout of a condition take its place in the mailbox, so that it
// neither overtakes a signal nor waits for later messages. Only the grain's turns use it.

#include <cstdint>

namespace janus::detail {

class GrainActivation;

class EarlierMessages {
public:
    /// Notes the messages that are waiting now.
    explicit EarlierMessages(GrainActivation& grain);

    /// Returns true once those messages, and the posts and calls in them, have had their turns.
    /// Call it between two turns, after the parts have been polled. It may take requests from the
    /// mailbox, in which case the cell is woken.
    bool try_finish();
    /// Returns true if they have left the mailbox. No further request may then be taken from it.
    bool are_taken() const;

private:
    GrainActivation& grain_;
    std::uint32_t const first_; // the value of `taken_messages` at the beginning
    std::uint32_t count_ = 0;
};

} // namespace janus::detail
