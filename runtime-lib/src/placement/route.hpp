#pragma once
// Route: one grain as one node of a cluster knows it. It looks the owner up; then it either hosts
// the grain, or holds a ticket of the host and passes the mailbox on. In between messages wait in
// that mailbox, with its limits. Only in the grain's turns.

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

    // Answers with the host, once the moves asked for so far are over.
    void find_host(Reply<NodeId> reply) { waiters_.push_back(std::move(reply)); }
    // The token comes behind the messages that are in the mailbox now.
    void follow(Barrier::Token token) { tokens_.push_back(std::move(token)); }
    // Nothing happens unless the grain is hosted here.
    void begin(Migration move);
    // Neither does it move, nor is its host looked for.
    bool is_settled() const;
    // What it knows is void, and its next turn will see to that.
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
    // False while other nodes may still send here.
    bool forget_all();
    void serve();
    void handle_command(GrainControl const& command);
    // False while what the grain has sent from here could be overtaken.
    bool raise_barrier();
    void watch_barrier();
    // What it has sent from its former host may still be on its way.
    bool is_held();
    void on_barrier_message(GrainControl const& control);
    void hand_over();
    void on_transfer_message(GrainControl const& control);
    // False while it waits.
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
    // At most one of the three.
    std::optional<Lookup> lookup_;
    std::optional<Subscription> subscription_;
    std::unique_ptr<Hosting> hosting_;

    std::vector<SubscriptionId> pending_subscribers_; // other nodes that wait for a ticket
    std::vector<GrainControl> commands_;              // for the host, when there is one
    std::vector<SuspendedTimer> timers_;              // likewise
    std::vector<Reply<NodeId>> waiters_;
    std::unique_ptr<MailboxTransfer> incoming_transfer_;
    std::unique_ptr<Migration> migration_; // whose row is being given away

    RecentReceivers receivers_{context_.runtime};
    std::unique_ptr<Barrier> barrier_;   // of its last move from here
    std::vector<Barrier::Token> tokens_; // of grains that have sent to it
    SubscriptionId hold_;                // of its former host
    std::int64_t held_until_ = 0;

    NodeId hint_ = 0; // who knows more than the store will soon
    // Somebody was told that it is here, which a sleep must not undo at once.
    bool is_pinned_ = false;
    std::uint32_t attempts_ = 0; // since it last knew the host
    std::int64_t used_ = 0;      // when; while it knows no host, since when it tries
};

// Runs `work(route)` in the grain's turn. Any thread.
void post_to_route(Address grain, std::function<void(Route&)> work);

} // namespace janus::detail
