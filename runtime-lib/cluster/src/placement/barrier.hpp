#pragma once
// Barrier keeps the messages that a grain sends from its next host from overtaking those that it
// has sent from this node (decision 89). The target does not activate the grain before `proceed`,
// which the barrier sends when its last token is released. The migration holds one token, and
// another follows the grain's last messages to each receiver. Any thread may release a token.

#include <memory>
#include <vector>

#include "peer/actors/actor_frames.hpp"
#include "placement/placement.hpp"

namespace janus::detail {

class Barrier {
public:
    using Token = std::shared_ptr<void const>;

    /// `target` is the grain's address on the target node, and `offer` numbers the migration.
    Barrier(Placement& placement, Address target, std::uint64_t offer)
        : peers_(placement.peers), target_(target), offer_(offer), in_flight_(placement.migrations)
    {}
    ~Barrier();
    Barrier(Barrier const&) = delete;
    Barrier& operator=(Barrier const&) = delete;

    /// Sends a copy of `token` after the messages to each receiver. The copy is released once these
    /// messages are in the mailbox on the receiver's host.
    static void follow_messages(Peers& peers, Token const& token,
                                std::vector<Address> const& receivers);

private:
    Peers& peers_;
    Address const target_;
    std::uint64_t const offer_;
    WorkCounter::Token const in_flight_; // makes a drain wait for `proceed`
};

/// Fires the monitors that grains hold on the grain in `cell`, whose activation on `host` has
/// ended. Each fires once the messages from `host` to its watcher have arrived, because those may
/// still wait in the watcher's route there. Call it in the cell's turn.
void notify_watching_grains(Peers& peers, NodeId host, Cell& cell, ExitReason const& reason);

/// Handles the question or its reply. Call it in the peer's turn.
void on_arrival_frame(Peer& peer, ArrivalFrame const& frame);

} // namespace janus::detail
