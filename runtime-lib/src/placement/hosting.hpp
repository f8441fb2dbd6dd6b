#pragma once
// Hosting is the state of a grain whose row this node owns, including the nodes that are subscribed
// to send to it. A migration first revokes the subscriptions. Each node releases its subscription
// after its last message, and the grain leaves once it has handled those messages. If that takes
// too long, the mailbox is transferred to the next host before the row. Either way, no message
// overtakes another. Use it only in the grain's turns.

#include <optional>

#include "placement/route_context.hpp"

namespace janus::detail {

struct Migration {
    NodeId target = 0;
    std::string_view reason;             // for metrics
    std::shared_ptr<void const> token{}; // its use count tracks the migrations in progress
    std::int64_t begun = 0;              // start time in nanoseconds
    std::uint64_t epoch = 0;             // the row's epoch at the start
    bool was_active = false;
    bool has_transferred_mailbox = false;
};

class Hosting {
public:
    // `has_transferred_messages` means that the mailbox already holds messages from other nodes.
    Hosting(RouteContext& context, LoadResult found, bool has_transferred_messages);
    ~Hosting();
    Hosting(Hosting const&) = delete;
    Hosting& operator=(Hosting const&) = delete;

    // See GrainRoute.
    void load(StoreKey key, Store::Loaded done);
    bool must_leave();
    void ended(ExitReason const& reason);

    // Returns whether the row has turned out to belong to another node.
    bool is_lost() const { return is_lost_->load(std::memory_order_acquire); }

    void grant(SubscriptionId subscription);
    void unsubscribe(SubscriptionId subscription);
    void add_watcher(SubscriptionId subscription);
    void revoke();
    void revoke_once();
    bool has_subscribers();
    // Ensures that the messages now in the mailbox are handled or transferred before the grain
    // migrates, as is always done for messages from other nodes.
    void keep_mailbox_ahead();

    // Starts a migration, unless another is in progress.
    void begin(Migration move);
    // Aborts the migration after one second without progress, because the grain may be waiting for
    // an actor that the migration blocks.
    void check_migration_timeout();
    // Aborts the migration and returns true if the node that accepted the mailbox is lost. Call it
    // after the grain has been deactivated.
    bool stays_for_lost_target();
    std::optional<Migration> const& move() const { return migration_; }
    bool is_leaving() const { return stage_ == Stage::leaving; }

    // Transfers the remaining mailbox of a leaving grain. Returns false until the target has it.
    bool transfer_mailbox();
    // Handles `accept` or `arrived` from the target.
    void on_reply(GrainControl const& control);

    // The messages of the timers that on_activate has set. They do not migrate, because on_activate
    // sets them again on the next host.
    std::vector<std::string_view> renewed_timers;

private:
    enum class Stage : std::uint8_t { revoking, processing_backlog, leaving };
    enum class TransferState : std::uint8_t { none, offered, accepted, sent, arrived };
    struct Subscriber {
        SubscriptionId subscription;
        bool watches = false;
    };

    void forget_lost_subscribers();
    void abort_migration(std::string_view outcome);

    RouteContext& context_;
    Address const address_;
    GrainType const& type_;
    std::uint64_t const epoch_;
    std::unique_ptr<LoadResult> row_; // kept until the first activation
    std::shared_ptr<std::atomic<bool>> const is_lost_ = std::make_shared<std::atomic<bool>>(false);
    std::vector<Subscriber> subscribers_;
    bool has_granted_;
    bool has_revoked_permanently_ = false;
    std::optional<Migration> migration_;
    Stage stage_ = Stage::revoking;
    TransferState transfer_state_ = TransferState::none;
    SubscriptionId offer_;
    std::int64_t progress_ = 0; // when the migration last made progress
};

} // namespace janus::detail
