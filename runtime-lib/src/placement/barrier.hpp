#pragma once
// Barrier keeps the messages that a grain sends from its next host from overtaking those that it
// sent from this node. A token follows the grain's last messages to each receiver, and the next
// host does not activate the grain until all tokens are released, or for at most a second. The
// migration itself does not wait for the tokens, because the receivers may be migrating too and be
// waiting for this grain. Use it only in the grain's turns.

#include "message/recent_receivers.hpp"
#include "placement/hosting.hpp"

namespace janus::detail {

class Barrier {
public:
    // The holder keeps a token until all messages before it are in the mailbox on the receiver's
    // host.
    using Token = std::shared_ptr<void const>;

    // Construct it after the grain has been deactivated.
    Barrier(RouteContext& context, Migration const& move, std::vector<Address> const& receivers);

    // Returns whether the barrier belongs to this migration and not to an earlier one that failed.
    bool is_of(Migration const& move) const
    {
        return move.begun == begun_ && move.target == hold_.node;
    }
    // Handles `holding` from the next host.
    void on_reply(GrainControl const& control);
    // Returns whether the next host is holding the grain, so that the row may be transferred.
    bool is_held() const { return is_held_; }
    // Ends the hold if all tokens are released or the time is up, and returns whether it did.
    bool tries_to_end();

private:
    RouteContext& context_;
    SubscriptionId const hold_;
    std::int64_t const begun_;
    std::int64_t const limit_ = context_.now() + RecentReceivers::max_transit_ms;
    std::shared_ptr<void const> const migration_ =
        context_.placement.migrations; // makes a drain wait for the barrier
    std::weak_ptr<void const> tokens_;
    bool is_held_ = false;
};

} // namespace janus::detail
