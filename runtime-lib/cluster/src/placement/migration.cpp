// `MigrationSource::run` and `MigrationTarget::run` are the two halves of the protocol. The barrier
// and the other means of keeping messages in order precede them.

#include "placement/migration.hpp"

#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "actor/cold_state.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "message/mailbox/receiving.hpp"
#include "message/signal.hpp"
#include "observe/recent_events.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/peer.hpp"
#include "placement/route.hpp"

namespace janus::detail {

namespace {

// Subscribers and the target reply without running any code of the program, so a node that takes
// longer than this is probably dead or cut off.
constexpr Duration silence_timeout = seconds(1);

std::string_view metric_label(Migration const& migration)
{
    switch (migration.reason) {
    case PlacementReason::trial:
    case PlacementReason::probe:
        return "activation";
    case PlacementReason::drain:
        return "drain";
    case PlacementReason::rebalance:
        return "rebalance";
    case PlacementReason::memory:
        return "memory";
    case PlacementReason::revision:
        return "revision";
    default:
        return "requested";
    }
}

// Returns whether the migration would drop a waiting message, and need not take place.
bool would_drop_message(Migration const& migration, Cell const& cell)
{
    if (migration.reason == PlacementReason::drain || migration.reason == PlacementReason::trial ||
        migration.reason == PlacementReason::revision) {
        return false;
    }
    for (Envelope* message = cell.queue; message != nullptr; message = message->next) {
        ReplySlot const* const slot = request_slot(message->slot);
        if ((slot == nullptr || !slot->is_abandoned()) && !can_leave_node(*message)) {
            return true;
        }
    }
    return false;
}

// The row is read this often without a word from the source, whose link may have been cut.
constexpr Duration row_check_interval = seconds(1);
// The barrier has a time limit, because a receiver with a full mailbox may be asking this grain.
constexpr Duration barrier_timeout = milliseconds(RecentReceivers::max_transit_ms);

// -- the order of messages

// Barrier keeps the messages that a grain sends from its next host from overtaking those that it
// has sent from this node. The target does not activate the grain before `proceed`, which the
// barrier sends when its last token is released. The migration holds one token, and another follows
// the grain's last messages to each receiver. Any thread may release a token.
class Barrier {
public:
    // `target` is the grain's address on the target node, and `offer` numbers the migration.
    Barrier(Placement& placement, Address target, std::uint64_t offer)
        : peers_(placement.peers), target_(target), offer_(offer), in_flight_(placement.migrations)
    {}
    ~Barrier() { peers_.tell(target_, {.kind = GrainControl::proceed, .exchange = offer_}); }
    Barrier(Barrier const&) = delete;
    Barrier& operator=(Barrier const&) = delete;

private:
    Peers& peers_;
    Address const target_;
    std::uint64_t const offer_;
    WorkCounter::Token const in_flight_; // makes a drain wait for `proceed`
};

// Sends a copy of `token` after the messages to each receiver. The copy is released once these
// messages are in the mailbox on the receiver's host.
void follow_messages(Peers& peers, BarrierToken const& token, std::vector<Address> const& receivers)
{
    for (Address const receiver : receivers) {
        if (is_elsewhere(receiver)) {
            peers.keep_until_acked(*receiver.cell, token);
        } else {
            post_to_route(receiver, [token](Route& route) {
                route.follow_mailbox(token, /*flushes=*/false);
            });
        }
    }
}

} // namespace

// The question needs no timeout, because the host either replies or is lost.
void notify_watching_grains(Peers& peers, NodeId host, Cell& cell, ExitReason const& reason)
{
    PeerContext const& context = peers.directory().of(peers.cell_for(host)).handle.peer->context();
    std::erase_if(cell.cold_state->monitors, [&](auto const& monitor) {
        Address const watcher = monitor.second;
        if (!watcher.is_grain()) {
            return false;
        }
        auto const notify = [watcher, ended = address_of(cell), number = monitor.first,
                             reason](auto const&) {
            post_signal_about(watcher, Signal::Kind::down, ended, number, reason);
        };
        ArrivalFrame const question{.receiver = context.references.name_of(watcher)};
        peers.call<ArrivalFrame>(host, question, max_timer_delay, notify);
        return true;
    });
}

// The messages do not wait for a full mailbox, because their receiver may be waiting for the asker.
void on_arrival_frame(Peer& peer, ArrivalFrame const& frame)
{
    if (frame.is_reply) {
        return peer.calls().frames().on_reply(frame);
    }
    ArrivalFrame const reply{.number = frame.number, .is_reply = true};
    BarrierToken const token(nullptr, [asker = peer.context().handle, reply](void const*) {
        asker.post([reply](Peer& own) { own.send_frame(BulkLane::features, to_frame(reply)); });
    });
    Address const receiver = peer.context().references.import_actor(frame.receiver, {});
    if (receiver.is_grain()) {
        post_to_route(receiver,
                      [token](Route& route) { route.follow_mailbox(token, /*flushes=*/true); });
    } else if (receiver.cell != nullptr && is_elsewhere(receiver)) {
        peer.context().peers.keep_until_acked(*receiver.cell, token);
    }
}

// -- the source

MigrationSource::MigrationSource(RouteContext& context, std::unique_ptr<Hosting> hosting)
    : context_(context), hosting_(std::move(hosting)), migration_(hosting_->take_migration()),
      offer_(context.new_exchange(migration_->target)),
      started_(nanoseconds(context.runtime().elapsed_nanoseconds())), task_(run())
{
    JANUS_ASSERT(!context.grain.is_active() && offer_.node != context.self);
}

PolledTask<Location> MigrationSource::run()
{
    Runtime& runtime = context_.runtime();
    std::uint64_t const epoch = hosting_->epoch();
    // However this coroutine ends, the barrier sends `proceed` afterwards.
    BarrierToken const barrier = std::make_shared<Barrier>(
        context_.placement, context_.address_on(offer_.node), offer_.number);

    if (!context_.state) {
        context_.state = state_to_transfer(context_.grain);
    }

    // Revoke the subscriptions, and offer the grain to the target.
    hosting_->revoke_subscriptions();
    context_.send(offer_, {.kind = GrainControl::offer,
                           .epoch = epoch,
                           .activates = migration_->was_active || context_.is_activation_wanted ||
                                        context_.state != nullptr,
                           .is_requested = migration_->reason == PlacementReason::requested,
                           .failed_on = migration_->failed_on});
    bool const skips_releases = runtime.should_inject(bugs::leaves_early);
    auto const are_released = [&] { return skips_releases || !hosting_->has_subscribers(); };
    auto const is_prepared = [&] { return has_target_replied() && are_released(); };
    Countdown const deadline(context_.cell(), silence_timeout);
    co_await until(context_.rechecked(is_prepared), deadline);
    if (!has_target_agreed() || !are_released()) {
        co_return abort("busy");
    }
    co_await until([&] { return !runtime.should_inject(bugs::stalls_migration); });

    // All messages from other nodes are in the mailbox now. Later ones come from this node, and are
    // forwarded like any other once the grain has its new host.
    absorb(context_.cell());
    if (would_drop_message(*migration_, context_.cell())) {
        hosting_->postpone_rebalancing();
        co_return abort("busy");
    }
    if (has_message(context_.cell()) || context_.state) {
        transfer_state();
        transfer_mailbox();
        // There is no timeout, because the messages cannot be taken back.
        co_await until(context_.rechecked([&] { return has_target_replied(); }));
        if (!has_target_agreed()) {
            LostMessages::report(address_of(context_.cell()));
            co_return abort("failed");
        }
    }

    // The migration does not wait for these tokens, because the receivers may be migrating too and
    // be waiting for this grain.
    std::vector<Address> const receivers = context_.receivers.take();
    if (!runtime.should_inject(bugs::overtakes_itself)) {
        follow_messages(context_.placement.peers, barrier, receivers);
    }

    hosting_.reset();
    if (context_.is_watched()) {
        context_.pending().unwatched_since = epoch;
    }
    auto giving = give_row_away(epoch);
    NodeId const owner = co_await giving;
    finish(owner == offer_.node ? "migrated" : "failed", owner);
    if (owner != context_.self) {
        context_.state.reset();
        context_.redirect_subscribers(owner);
    } else if (context_.state) {
        context_.request_activation();
    }
    co_return Unlocated{owner};
}

// The source keeps its copy of the state, in case the migration is aborted.
void MigrationSource::transfer_state()
{
    if (!context_.state) {
        return;
    }
    Bytes const layout(context_.state->layout);
    std::string_view rest = context_.state->bytes;
    do {
        std::string_view const piece = rest.substr(0, ClusterThresholds::state_piece_bytes());
        context_.send(offer_, {.kind = GrainControl::state,
                               .revision = context_.state->revision,
                               .bytes = Bytes(piece),
                               .layout = layout});
        rest.remove_prefix(piece.size());
    } while (!rest.empty());
}

void MigrationSource::transfer_mailbox()
{
    Cell& cell = context_.cell();
    Address const target = context_.address_on(offer_.node);
    PeerHandle const& peer = context_.placement.peers.directory().of(*target.cell).handle;
    // Checking for a message discards the withdrawn ones, such as the timers that have fired.
    while (cell.queue != nullptr && has_message(cell)) {
        OwnedEnvelope message(std::exchange(cell.queue, cell.queue->next));
        count_out(cell, *message);
        end_probe_if_any(cell, *message);
        peer.post([target, sent = std::move(message)](Peer& own) mutable {
            own.send_message(target, sent.release(), {.is_transferred = true});
        });
    }
    reply_.reset();
    context_.send(offer_, {GrainControl::transferred});
}

// Yields the row's next owner, or this node after a permanent error. The claim is repeated even if
// the target dies, because an earlier attempt with an unknown outcome could still take effect.
PolledTask<NodeId> MigrationSource::give_row_away(std::uint64_t epoch)
{
    StoreRetry retry(context_.grain, StoreAccess::read);
    for (;;) {
        auto claiming =
            context_.claim_row({row_of(context_.grain), context_.self, epoch, offer_.node});
        LoadResult const result = co_await claiming;
        if (result.status == StoreStatus::done) {
            if (result.row.owner != context_.self || result.row.epoch != epoch) {
                co_return result.row.owner;
            }
            Countdown const pause(context_.cell(), RouteContext::poll_interval);
            co_await until_end_of(pause); // the claim was lost on its way
        } else if (is_transient(result)) {
            auto waiting = context_.back_off(retry, result.failure);
            co_await waiting;
        } else {
            co_return context_.self;
        }
    }
}

Location MigrationSource::abort(std::string_view outcome)
{
    finish(outcome, context_.self);
    hosting_->pause_automatic_migrations();
    if (migration_->was_active || context_.state) {
        context_.request_activation();
    }
    return std::move(hosting_);
}

void MigrationSource::finish(std::string_view outcome, NodeId host)
{
    Runtime& runtime = context_.runtime();
    runtime.get<ClusterMetrics>().migrations.increment(metric_label(*migration_), outcome);
    Duration const frozen = nanoseconds(runtime.elapsed_nanoseconds()) - started_;
    runtime.get<ClusterMetrics>().migration_frozen.observe(frozen);
    if (RecentEvents* const events = runtime.recent_events.load(std::memory_order_acquire)) {
        events->migrations.add({address_of(context_.cell()).generation, offer_.node,
                                metric_label(*migration_), outcome, frozen});
    }
    context_.reply(migration_->requester, host);
}

void MigrationSource::on_control(GrainControl const& control)
{
    if (ExchangeId::of(control) == offer_) {
        reply_ = control.node;
    }
}

// -- the target

MigrationTarget::MigrationTarget(RouteContext& context, GrainControl const& offer,
                                 WorkCounter::Token const& in_flight)
    : context_(context), in_flight_(in_flight), offer_(ExchangeId::of(offer)),
      source_epoch_(offer.epoch), failed_on_(offer.failed_on),
      task_(run(offer.activates, offer.is_requested))
{
    JANUS_ASSERT(!context.grain.is_active());
}

PolledTask<Location> MigrationTarget::run(bool activates, bool is_requested)
{
    context_.reply(offer_, context_.self);

    // Collect the transferred messages until the row names this node. A subscriber is a sign that
    // it does, and must not wait for `proceed`, because it may be carrying a token of the barrier.
    StoreRetry retry(context_.grain, StoreAccess::read);
    auto const has_source_finished = [&] { return may_proceed_ || context_.is_lost(offer_.node); };
    while (!hosting_) {
        auto const needs_check = [&] {
            return has_source_finished() || context_.has_pending_subscribers();
        };
        Countdown const next_check(context_.cell(), row_check_interval);
        co_await until(context_.rechecked(needs_check), next_check);
        bool const is_last_check = has_source_finished();
        auto reading = read_row();
        LoadResult result = co_await reading;
        bool const is_read = result.status == StoreStatus::done;
        if (is_transient(result)) {
            auto waiting = context_.back_off(retry, result.failure);
            co_await waiting;
        } else if (is_read && result.row.owner == context_.self) {
            bool const is_large = result.row.bytes.size() > gates().small_row_bytes();
            hosting_ = std::make_unique<Hosting>(context_, std::move(result), none);
            // A transferred state must not wait at the store's gate, behind grains that lack
            // memory.
            if (is_large && !state_ && !(activates && may_proceed_)) {
                hosting_->forget_row(); // no activation follows at once
            }
        } else if (is_read && result.row.epoch == source_epoch_ && !is_last_check) {
            context_.redirect_subscribers(offer_.node);
        } else {
            discard_transferred_messages();
            co_return Unlocated{};
        }
    }

    // If the grain had another host in between, it may have handled newer messages there.
    if (hosting_->epoch() == source_epoch_ + 1) {
        prepend_transferred_messages();
        context_.state = std::move(state_);
    } else {
        discard_transferred_messages();
    }
    if (context_.state) {
        hosting_->note_version({context_.state->revision, context_.state->layout});
    }
    hosting_->continue_trial(failed_on_);
    if (is_requested) {
        hosting_->postpone_rebalancing();
    }
    if (activates) {
        context_.request_activation();
    }

    // Wait until the messages that the grain has sent from the source have arrived.
    Countdown const deadline(context_.cell(), barrier_timeout);
    co_await until(context_.rechecked([&] { return may_proceed_; }), deadline);
    context_.retain_until = context_.now() + RouteContext::retention_time;
    co_return std::move(hosting_);
}

// Hundreds of grains may arrive at once, so their large rows are read a few at a time.
PolledTask<LoadResult> MigrationTarget::read_row()
{
    auto reading = context_.read_row(gates().small_row_bytes());
    LoadResult result = co_await reading;
    if (result.row.omitted_bytes != 0 && result.row.owner == context_.self) {
        StoreGate& gate = gates().migrations();
        co_await until([&] {
            return (permit_.state == StorePermit::held ||
                    gate.try_acquire(permit_, context_.grain, StoreGate::Reason::urgent)) &&
                   gate.try_reserve(permit_, context_.grain, result.row.omitted_bytes);
        });
        auto rereading = context_.read_row();
        result = co_await rereading;
        release_permit();
    }
    co_return result;
}

void MigrationTarget::release_permit() noexcept
{
    gates().migrations().release(permit_, context_.grain.type());
}

void MigrationTarget::on_control(GrainControl const& control)
{
    if (control.kind == GrainControl::proceed) {
        may_proceed_ = true;
    } else if (!context_.runtime().should_inject(bugs::drops_transferred_state)) {
        if (!state_) {
            state_ = std::make_unique<TransferredState>();
        }
        state_->bytes += control.bytes.view();
        state_->revision = control.revision;
        state_->layout = control.layout.view();
    }
}

// The transferred messages are older than any that wait here, and may exceed the mailbox's limits.
void MigrationTarget::prepend_transferred_messages()
{
    Cell& cell = context_.cell();
    for (; !transferred_.empty(); transferred_.pop_back()) {
        Envelope* const envelope = transferred_.back().release();
        envelope->generation = address_of(cell).generation;
        count_taken(cell, level_of(*envelope));
        envelope->next = std::exchange(cell.queue, envelope);
    }
}

// The source has died, or a failover of the store has undone its claim. Newer messages may reach
// the grain's next host first, so these can no longer be delivered in order.
void MigrationTarget::discard_transferred_messages()
{
    for (OwnedEnvelope& message : std::exchange(transferred_, {})) {
        refuse_message(context_.grain, message.release(), AskError{AskError::NodeLost{}});
    }
}

} // namespace janus::detail
