#pragma once
// PendingWork holds everything except messages that waits until a route knows the grain's host. A
// route has it only while something waits.

#include <memory>
#include <optional>
#include <vector>

#include <janus/reply.hpp>

#include "message/grain_directory.hpp"
#include "message/node_directory.hpp"
#include "placement/barrier.hpp"

namespace janus::detail {

/// Identifies a subscription, a migration or a `migrate` command in the control messages between
/// two nodes. The number is needed because messages of an earlier exchange may still be in transit.
struct ExchangeId {
    NodeId node = 0;          // the other node
    std::uint64_t number = 0; // 0 if there is no exchange

    /// Returns the exchange that a received control message belongs to.
    static ExchangeId of(GrainControl const& control) { return {control.from, control.exchange}; }
    friend bool operator==(ExchangeId, ExchangeId) = default;
};

enum class MigrationOutcome : std::uint8_t { migrated, busy, not_capable };

/// A call of `cluster.migrate` on this node.
struct MigrationCall {
    NodeId target = 0;
    Reply<MigrationOutcome> reply;
    ExchangeId command{}; // empty until the command has been sent to the host
};

/// A node that has sent `subscribe`.
struct PendingSubscriber {
    ExchangeId id;
    bool is_watching = false;   // the node's monitors or links are waiting to resume
    bool proposes_host = false; // the node has chosen this one as the host, if there is none
};

struct PendingWork {
    std::vector<PendingSubscriber> subscribers; // nodes that wait for a grant or a redirection
    std::vector<GrainControl> commands;
    std::vector<Reply<NodeId>> host_queries;
    std::vector<MigrationCall> migration_calls;
    std::vector<Barrier::Token> tokens; // from migrating grains that have sent to this grain
    bool is_flushing = false;           // see Route::follow_mailbox
    std::vector<std::shared_ptr<NodeId>> client_queries; // see Route::find_host
    /// The client queries that share the lookup of the waiting messages, and do not prolong it.
    std::vector<std::shared_ptr<NodeId>> confirmations;
    /// The row's epoch at the moment when this node's monitors and links lost contact with the
    /// host. The next host reports whether an activation has ended in the meantime.
    std::optional<std::uint64_t> unwatched_since;

    bool needs_host() const
    {
        return !subscribers.empty() || !commands.empty() || !host_queries.empty() ||
               !migration_calls.empty() || !tokens.empty() || !client_queries.empty() ||
               unwatched_since.has_value();
    }
    bool is_empty() const { return !needs_host() && confirmations.empty(); }
};

} // namespace janus::detail
