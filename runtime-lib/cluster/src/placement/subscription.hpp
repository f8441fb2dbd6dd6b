#pragma once
// How a route sends to a grain on another node, and keeps the local monitors and links informed.

#include "placement/hosting.hpp"
#include "placement/route_context.hpp"

namespace janus::detail {

/// A Subscription is this node's right to send to a grain on another node, until that host revokes
/// it. It forwards the local mailbox and all other work. Use it only in the grain's turns.
class Subscription {
public:
    /// `epoch` is the epoch of the grain's row under this host.
    Subscription(ExchangeId id, Address host, std::uint64_t epoch)
        : id_(id), host_(host), epoch_(epoch)
    {}

    /// Continues the subscription in `location`.
    Subscription(RouteContext const& context, CachedLocation const& location);

    ExchangeId id() const { return id_; }
    std::uint64_t epoch() const { return epoch_; }
    bool is_host_lost() const { return is_node_lost(host_); }

    /// Forwards all waiting work. Returns false if some messages must wait, in which case the cell
    /// is woken when they can follow.
    bool forward(RouteContext& context);
    /// Handles `ended` from the host.
    void on_ended(ExitReason const& reason);
    /// Returns the subscription to the host, after all messages that were forwarded.
    void release(RouteContext& context) const;
    /// Returns the subscription in the form that needs no cell, with its timer armed.
    std::unique_ptr<CachedLocation> to_cached(RouteContext const& context) const;
    /// Notifies the local monitors and links that the host is gone.
    void report_lost_host(RouteContext& context) const;

private:
    void forward_commands(RouteContext& context) const;

    ExchangeId id_;
    Address host_;
    std::uint64_t epoch_;
    bool is_watching_ = false; // the host reports the end of each activation
};

/// Forwards the messages of a grain's cell to the grain's address on another node. Returns false if
/// some must wait, in which case the cell is woken when they can follow.
bool forward_mailbox(Cell& cell, Address host, bool ignores_backpressure = false);

/// Notifies the local monitors and links of an activation that has ended while they had no contact
/// with a host. `epoch` and `recent_end` come from the new `host`; see `Hosting::recent_end`.
void resume_watching(RouteContext& context, NodeId host, std::uint64_t epoch,
                     Option<ExitReason> const& recent_end);

} // namespace janus::detail
