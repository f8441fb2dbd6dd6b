#pragma once
// Route is one node's state for one grain in a cluster. It looks up the grain's owner, and then
// either hosts the grain or subscribes to the host and forwards the mailbox. In the meantime,
// messages wait in that mailbox, subject to its limits. Use it only in the grain's turns.

#include <janus/reply.hpp>

#include "actor/own_timers.hpp"
#include "placement/barrier.hpp"
#include "placement/hosting.hpp"
#include "placement/lookup.hpp"
#include "placement/mailbox_transfer.hpp"

namespace janus::detail {

class Route final : public GrainRoute {
public:
    Route(Placement& placement, GrainActivation& grain) : context_(placement, grain) {}

    Place locate(bool is_wanted) override;
    bool try_release() override;
    bool expects_messages() override;
    void load(StoreKey key, Store::Loaded done) override { hosting_->load(key, done); }
    void activated() override;
    void deactivated() override;
    Permit permit() override;
    bool must_leave() override { return hosting_->must_leave(); }
    Option<String> destination() const override;
    RecentReceivers& receivers() override { return receivers_; }
    void on_control(GrainControl const& control) override;
    void accept_transferred(OwnedEnvelope message) override;
    void ended(ExitReason const& reason) override;

    // Replies with the grain's host once all migrations that were requested so far have ended.
    void find_host(Reply<NodeId> reply) { waiters_.push_back(std::move(reply)); }
    // Queues the token after the messages that are in the mailbox now.
    void follow(Barrier::Token token) { tokens_.push_back(std::move(token)); }
    // Starts a migration. Does nothing unless the grain is hosted here.
    void begin(Migration move);
    // Returns whether no migration and no lookup is in progress.
    bool is_settled() const;
    // Returns whether the route's state is invalid. The grain's next turn then resets it.
    bool is_lost() const;
    GrainActivation& grain() const { return context_.grain; }

private:
    struct Subscription {
        SubscriptionId subscription;
        Address host;
        bool is_granted = false;
        bool watches = false;
    };

    bool is_watched() const;
    bool is_needed(bool is_wanted) const;
    // Resets the route. Returns false while other nodes may still send to this node.
    bool forget_all();
    void serve();
    void handle_command(GrainControl const& command);
    // Returns false while messages that the grain has sent from this node could be overtaken.
    bool raise_barrier();
    void watch_barrier();
    // Returns whether messages that the grain sent from its previous host may still be in transit.
    // If so, it also arms the timer for the end of the hold.
    bool is_held();
    void on_barrier_message(GrainControl const& control);
    void hand_over();
    void on_transfer_message(GrainControl const& control);
    // Advances the lookup, and returns false while it is pending.
    bool look_up();
    void found(LoadResult result);
    void store_failed(LoadResult const& result);
    void refuse(AskError const& error);
    void subscribe(NodeId node, GrainControl::Kind how = GrainControl::subscribe);
    void unsubscribe();
    void lose_host();
    Place pass_on(bool is_wanted);
    void redirect_pending_subscribers(NodeId host);
    void reply_to_waiters(NodeId host);

    RouteContext context_;
    // At most one of these three is set.
    std::optional<Lookup> lookup_;
    std::optional<Subscription> subscription_;
    std::unique_ptr<Hosting> hosting_;

    std::vector<SubscriptionId> pending_subscribers_; // nodes that wait for a grant
    std::vector<GrainControl> commands_;              // waiting until the host is known
    std::vector<SuspendedTimer> timers_;              // waiting until the host is known
    std::vector<Reply<NodeId>> waiters_;
    std::unique_ptr<MailboxTransfer> incoming_transfer_;
    std::unique_ptr<Migration> migration_; // set while the row is being transferred

    RecentReceivers receivers_{context_.runtime};
    std::unique_ptr<Barrier> barrier_;   // from the last migration away from here
    std::vector<Barrier::Token> tokens_; // from migrating grains that sent to this one
    SubscriptionId hold_;                // identifies the previous host's hold
    std::int64_t held_until_ = 0;

    NodeId hint_ = 0; // a node that probably knows the host; asked before the store
    // Set when a caller was told that the grain is here. The row is then kept for a while after a
    // deactivation.
    bool is_pinned_ = false;
    std::uint32_t attempts_ = 0; // lookups since the host was last known
    std::int64_t used_ = 0;      // last use, or the start of the search for a host
};

// Runs `work(route)` in the grain's turn. It may be called on any thread.
void post_to_route(Address grain, std::function<void(Route&)> work);

} // namespace janus::detail
