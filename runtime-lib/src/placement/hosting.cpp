#include "placement/hosting.hpp"

#include <janus/mailbox.hpp>

#include "message/inbox_level.hpp"
#include "message/receiving.hpp"

namespace janus::detail {

namespace {

// The host of a renamed grain also owns the rows under its former names, so that a node with the
// old program cannot activate it a second time. Such a row is taken over from a previous host, but
// not from a live node with the old program.
void claim_former_name(Store& store, std::shared_ptr<MembershipView const> membership,
                       StoreKey const& key, Store::Loaded done)
{
    store.locate(key, [=, &store](LoadResult found) {
        Member const* const owner = membership->find(found.row.owner);
        if (found.status != StoreStatus::done || found.row.owner == store.owner()) {
            return done(std::move(found));
        }
        if (owner != nullptr && owner->is_live() && owner->revision_of(key.type) != 0) {
            return done({StoreStatus::elsewhere, {}});
        }
        store.claim({key, found.row.owner, found.row.epoch, 0, owner == nullptr},
                    [=, &store](LoadResult taken) {
                        taken.status == StoreStatus::conflict ||
                                taken.status == StoreStatus::unknown
                            ? claim_former_name(store, membership, key, done)
                            : done(std::move(taken));
                    });
    });
}

} // namespace

Hosting::Hosting(RouteContext& context, LoadResult found, bool has_transferred_messages)
    : context_(context), address_(address_of(context.cell)), type_(context.grain.type()),
      epoch_(found.row.epoch), row_(std::make_unique<LoadResult>(std::move(found))),
      has_granted_(has_transferred_messages)
{
    context_.placement.add_hosted(address_, type_);
}

Hosting::~Hosting()
{
    context_.placement.remove_hosted(address_, type_);
}

void Hosting::load(StoreKey key, Store::Loaded done)
{
    Store& store = context_.placement.host.store();
    if (key.type != type_.name) {
        return claim_former_name(store, context_.placement.membership(), key, std::move(done));
    }
    if (row_ != nullptr) {
        return done(std::move(*std::exchange(row_, nullptr)));
    }
    store.read(std::move(key), [is_lost = is_lost_, self = context_.self, done](LoadResult found) {
        if (found.status == StoreStatus::done && found.row.owner != self) {
            is_lost->store(true, std::memory_order_release);
            found.status = StoreStatus::elsewhere;
        }
        done(std::move(found));
    });
}

void Hosting::grant(SubscriptionId subscription)
{
    forget_lost_subscribers(); // they would accumulate otherwise
    has_granted_ = true;
    subscribers_.push_back({subscription});
    context_.tell(subscription, {GrainControl::granted});
}

void Hosting::unsubscribe(SubscriptionId subscription)
{
    std::erase_if(subscribers_,
                  [&](Subscriber const& holder) { return holder.subscription == subscription; });
}

void Hosting::add_watcher(SubscriptionId subscription)
{
    for (Subscriber& holder : subscribers_) {
        holder.watches = holder.watches || holder.subscription == subscription;
    }
}

void Hosting::ended(ExitReason const& reason)
{
    for (Subscriber& holder : subscribers_) {
        if (std::exchange(holder.watches, false)) {
            context_.tell(holder.subscription, {.kind = GrainControl::ended, .reason = reason});
        }
    }
}

void Hosting::revoke()
{
    for (Subscriber const& holder : subscribers_) {
        context_.tell(holder.subscription, {GrainControl::revoke});
    }
}

void Hosting::revoke_once()
{
    if (!std::exchange(has_revoked_permanently_, true)) {
        revoke();
    }
}

void Hosting::forget_lost_subscribers()
{
    std::erase_if(subscribers_, [this](Subscriber const& holder) {
        return is_node_lost(context_.on(holder.subscription.node));
    });
}

bool Hosting::has_subscribers()
{
    forget_lost_subscribers();
    return !subscribers_.empty();
}

void Hosting::keep_mailbox_ahead()
{
    has_granted_ = true;
    if (migration_ && stage_ == Stage::processing_backlog) {
        absorb(context_.cell);
    }
}

void Hosting::begin(Migration move)
{
    if (migration_ || move.target == 0 || move.target == context_.self) {
        return;
    }
    migration_ = std::move(move);
    migration_->epoch = epoch_;
    migration_->begun = context_.runtime.elapsed_nanoseconds();
    stage_ = Stage::revoking;
    transfer_state_ = TransferState::none;
    offer_ = {};
    progress_ = context_.now();
    revoke();
}

void Hosting::check_migration_timeout()
{
    if (!migration_ || is_leaving()) {
        return;
    }
    if (context_.now() - progress_ < 1'000) {
        return context_.wake_within(RouteContext::soon);
    }
    abort_migration("busy");
}

void Hosting::abort_migration(std::string_view outcome)
{
    context_.runtime.metrics.migrations.increment(migration_->reason, outcome);
    migration_.reset();
    stage_ = Stage::revoking;
}

// The migration is aborted because messages from other nodes could be overtaken if they were
// forwarded like local messages.
bool Hosting::stays_for_lost_target()
{
    if (transfer_state_ != TransferState::accepted ||
        !is_node_lost(context_.on(migration_->target))) {
        return false;
    }
    abort_migration("failed");
    return true;
}

bool Hosting::must_leave()
{
    if (!migration_ || is_leaving()) {
        return is_leaving();
    }
    if (stage_ == Stage::revoking) {
        if (has_subscribers() && !context_.runtime.should_inject(PlantedBug::leaves_early)) {
            return false;
        }
        // Any later message comes from this node, and can be forwarded after the migration.
        absorb(context_.cell);
        stage_ = Stage::processing_backlog;
    }
    progress_ = context_.now();
    constexpr std::int64_t grace_period = 250'000'000; // nanoseconds
    if (context_.cell.queue == nullptr || !has_granted_ ||
        (transfer_state_ == TransferState::accepted && !is_node_lost(context_.on(offer_.node)))) {
        stage_ = Stage::leaving;
        migration_->was_active = context_.grain.is_active();
    } else if (transfer_state_ == TransferState::none &&
               (context_.runtime.elapsed_nanoseconds() - migration_->begun > grace_period ||
                context_.runtime.should_inject(Faults::Site::mailbox_is_long))) {
        transfer_state_ = TransferState::offered;
        offer_ = {migration_->target, context_.placement.peers.new_number()};
        context_.tell(offer_, {.kind = GrainControl::offer, .epoch = epoch_});
    }
    return is_leaving();
}

void Hosting::on_reply(GrainControl const& control)
{
    if (offer_ == SubscriptionId{control.from, control.subscription}) {
        transfer_state_ =
            control.kind == GrainControl::accept ? TransferState::accepted : TransferState::arrived;
    }
}

bool Hosting::transfer_mailbox()
{
    Address const target = context_.on(migration_->target);
    if (Cell& cell = context_.cell;
        transfer_state_ == TransferState::accepted && !is_node_lost(target)) {
        while (cell.queue != nullptr && has_message(cell)) {
            OwnedEnvelope message(std::exchange(cell.queue, cell.queue->next));
            count_out(cell, *message);
            context_.placement.peers.transfer_message(target, std::move(message));
        }
        context_.tell(offer_, {GrainControl::transferred});
        transfer_state_ = TransferState::sent;
        migration_->has_transferred_mailbox = true;
    }
    if (transfer_state_ != TransferState::sent || is_node_lost(target)) {
        return true;
    }
    context_.wake_within(RouteContext::soon);
    return false;
}

} // namespace janus::detail
