#pragma once
// Hosting: a grain whose row names this node, and the nodes that may send to it. To move it, their
// tickets are recalled; each comes back behind its node's last message, and the grain leaves when
// it has handled those. If that takes long, they go to the next host before the row does. So none
// overtakes another. Only in the grain's turns.

#include <optional>

#include "placement/route_context.hpp"

namespace janus::detail {

struct Migration {
    NodeId target = 0;
    std::string_view reason;             // for metrics
    std::shared_ptr<void const> token{}; // its holders are the moves under way
    std::int64_t begun = 0;              // nanoseconds
    std::uint64_t epoch = 0;             // of the row
    bool was_awake = false;
    bool has_transferred_mailbox = false; // its mailbox
};

class Hosting {
public:
    // `has_transferred_messages`: the mailbox has messages of other nodes already.
    Hosting(RouteContext& context, LoadResult found, bool has_transferred_messages);
    ~Hosting();
    Hosting(Hosting const&) = delete;
    Hosting& operator=(Hosting const&) = delete;

    // See GrainRoute.
    void load(StoreKey key, Store::Loaded done);
    bool must_leave();
    void ended(ExitReason const& reason);

    // The row has turned out to name another node.
    bool is_lost() const { return is_lost_->load(std::memory_order_acquire); }

    void grant(SubscriptionId subscription);
    void unsubscribe(SubscriptionId subscription);
    void add_watcher(SubscriptionId subscription);
    void revoke();
    void revoke_once();
    bool has_subscribers();
    // What is in the mailbox now is handled or shipped before any move, as that of other nodes is.
    void keep_mailbox_ahead();

    // Unless another is under way.
    void begin(Migration move);
    // Gives it up if it has not got on for a second: the grain may wait for who waits for it.
    void check_migration_timeout();
    // Once the grain sleeps. True: the move is given up, for nobody can take the mailbox over.
    bool stays_for_lost_target();
    std::optional<Migration> const& move() const { return migration_; }
    bool is_leaving() const { return stage_ == Stage::leaving; }

    // Once it has left: false until the target has what is left in the mailbox.
    bool transfer_mailbox();
    // The target's `accept` or `arrived`.
    void on_reply(GrainControl const& control);

    // The messages of the timers that on_activate has set, and will set on the next node too.
    std::vector<std::string_view> renewed_timers;

private:
    enum class Stage : std::uint8_t { revoking, processing_backlog, leaving };
    enum class TransferState : std::uint8_t { none, offered, accepted, sent, arrived };
    struct Subscriber {
        SubscriptionId subscription;
        bool watches = false;
    };

    void forget_lost_subscribers();
    void abort_migration(std::string_view outcome); // the move

    RouteContext& context_;
    Address const address_;
    GrainType const& type_;
    std::uint64_t const epoch_;
    std::unique_ptr<LoadResult> row_; // until the grain first wakes
    std::shared_ptr<std::atomic<bool>> const is_lost_ = std::make_shared<std::atomic<bool>>(false);
    std::vector<Subscriber> subscribers_;
    bool has_granted_;
    bool has_revoked_permanently_ = false;
    std::optional<Migration> migration_;
    Stage stage_ = Stage::revoking;
    TransferState transfer_state_ = TransferState::none;
    SubscriptionId offer_;
    std::int64_t progress_ = 0; // when it last made some
};

} // namespace janus::detail
