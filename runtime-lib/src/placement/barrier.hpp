#pragma once
// Barrier: keeps what a grain sends from its next node behind what it has sent from this one. A
// token follows its last messages to each receiver, and the next host does not wake the grain until
// all tokens are gone, for a second at most. The move itself does not wait for them: the receivers
// may be moving too, and be waiting for this grain. Only in the grain's turns.

#include "message/recent_receivers.hpp"
#include "placement/hosting.hpp"

namespace janus::detail {

class Barrier {
public:
    // Who has one keeps it until what came before it is in the mailbox of its receiver's host.
    using Token = std::shared_ptr<void const>;

    // Once the grain sleeps.
    Barrier(RouteContext& context, Migration const& move, std::vector<Address> const& receivers);

    // And not of an earlier one, which has failed.
    bool is_of(Migration const& move) const
    {
        return move.begun == begun_ && move.target == hold_.node;
    }
    // The next host's `holding`.
    void on_reply(GrainControl const& control);
    // The row may be given away.
    bool is_held() const { return is_held_; }
    // True: the next host has been told to go on.
    bool tries_to_end();

private:
    RouteContext& context_;
    SubscriptionId const hold_;
    std::int64_t const begun_;
    std::int64_t const limit_ = context_.now() + RecentReceivers::max_transit_ms;
    std::shared_ptr<void const> const migration_ =
        context_.placement.migrations; // a drain waits for it
    std::weak_ptr<void const> tokens_;
    bool is_held_ = false;
};

} // namespace janus::detail
