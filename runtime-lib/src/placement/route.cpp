#include "placement/route.hpp"

#include <fmt/format.h>

#include <janus/mailbox.hpp>

#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "message/backpressure.hpp"
#include "message/delivery.hpp"

namespace janus::detail {

namespace {

// More attempts suggest that nodes disagree about the members, which takes a moment to resolve.
constexpr std::uint32_t quick_attempts = 6;

} // namespace

bool Route::is_watched() const
{
    return !context_.cell.cold_state->monitors.empty() || !context_.cell.cold_state->links.empty();
}

bool Route::is_needed(bool is_wanted) const
{
    return has_message(context_.cell) || is_wanted || is_watched() ||
           context_.cell.cold_state->stop_requested || !commands_.empty() || !waiters_.empty() ||
           !pending_subscribers_.empty() || incoming_transfer_ || !tokens_.empty();
}

bool Route::is_settled() const
{
    return !lookup_ && !incoming_transfer_ && !barrier_ && tokens_.empty() &&
           pending_subscribers_.empty() && !(hosting_ && hosting_->move()) &&
           (!subscription_ || subscription_->is_granted);
}

bool Route::is_lost() const
{
    return context_.self != context_.placement.lease.holder() || (hosting_ && hosting_->is_lost());
}

bool Route::forget_all()
{
    incoming_transfer_.reset();
    if (hosting_) {
        // Refuse the queued messages, because their senders have continued with the next host.
        context_.grain.refuse_messages(AskError{AskError::NodeLost{}});
        if (context_.self == context_.placement.lease.holder() && hosting_->has_subscribers()) {
            hosting_->revoke();
            context_.wake_within(RouteContext::soon);
            return false;
        }
        hosting_.reset();
    } else if (subscription_) {
        lose_host();
    }
    redirect_pending_subscribers(0);
    lookup_.reset();
    migration_.reset();
    hint_ = 0;
    context_.self = context_.placement.lease.holder();
    return true;
}

GrainRoute::Place Route::locate(bool is_wanted)
{
    watch_barrier();
    for (;;) {
        if (is_lost()) {
            if (!forget_all()) {
                return Place::unknown;
            }
        } else if (hosting_) {
            serve();
            if (is_held()) {
                return Place::unknown;
            }
            if (!hosting_->must_leave()) {
                return Place::here;
            }
            if (hosting_->stays_for_lost_target()) {
                continue;
            }
            if (!raise_barrier() || !hosting_->transfer_mailbox() ||
                context_.runtime.should_inject(PlantedBug::stalls_migration)) {
                return Place::unknown;
            }
            hand_over();
        } else if (lookup_) {
            if (!look_up()) {
                return Place::unknown;
            }
            is_wanted = is_wanted && (attempts_ != 0 || hosting_); // unless the lookup refused it
        } else if (subscription_ && is_node_lost(subscription_->host)) {
            lose_host();
        } else if (subscription_ && subscription_->is_granted) {
            return pass_on(is_wanted);
        } else if (subscription_ && pending_subscribers_.empty()) {
            context_.wake_within(RouteContext::soon);
            return Place::unknown;
        } else if (subscription_) { // other nodes believe that the grain is here
            unsubscribe();
            hint_ = 0;
        } else if (!is_needed(is_wanted)) {
            attempts_ = 0;
            return Place::elsewhere;
        } else {
            used_ = attempts_++ == 0 ? context_.now() : used_;
            NodeId const hint = std::exchange(hint_, 0);
            if (attempts_ <= quick_attempts && hint != context_.self &&
                pending_subscribers_.empty() && context_.placement.membership()->is_live(hint)) {
                subscribe(hint);
            } else {
                lookup_.emplace(context_, attempts_ <= quick_attempts ? 0 : 2 * RouteContext::soon);
            }
        }
    }
}

bool Route::try_release()
{
    if (lookup_ || is_needed(false) || (hosting_ && hosting_->move()) || barrier_ || is_held()) {
        return false;
    }
    if (!receivers_.are_reached()) {
        context_.wake_within(RecentReceivers::max_transit_ms);
        return false;
    }
    bool const is_recent = context_.now() - used_ < RouteContext::much_later;
    if (hosting_ ? hosting_->has_subscribers() || (is_pinned_ && is_recent)
                 : subscription_ && is_recent) {
        context_.wake_within(RouteContext::much_later);
        return false;
    }
    if (std::exchange(hosting_, nullptr)) {
        context_.placement.host.release(context_.key());
    } else if (subscription_) {
        unsubscribe();
    }
    return true;
}

void Route::on_control(GrainControl const& control)
{
    SubscriptionId const subscription{control.from, control.subscription};
    bool const is_ours = subscription_ && subscription_->subscription == subscription;
    switch (control.kind) {
    case GrainControl::subscribe_if_hosted:
        return hosting_ ? pending_subscribers_.push_back(subscription)
                        : context_.tell(subscription, {GrainControl::redirect});
    case GrainControl::subscribe:
        return pending_subscribers_.push_back(subscription);
    case GrainControl::release:
        std::erase(pending_subscribers_, subscription);
        return hosting_ ? hosting_->unsubscribe(subscription) : void();
    case GrainControl::watch:
        return hosting_ ? hosting_->add_watcher(subscription) : void();
    case GrainControl::granted:
        if (!is_ours) {
            return context_.tell(subscription, {GrainControl::release});
        }
        subscription_->is_granted = true;
        incoming_transfer_.reset(); // the migration was aborted, or its source died
        attempts_ = 0;
        return;
    case GrainControl::revoke:
        return is_ours ? unsubscribe() : context_.tell(subscription, {GrainControl::release});
    case GrainControl::redirect:
        if (is_ours) {
            subscription_.reset();
            hint_ = control.node;
        }
        return;
    case GrainControl::ended:
        if (is_ours) {
            subscription_->watches = false;
        }
        return hosting_ ? void() : notify_watchers(context_.cell, control.reason);
    case GrainControl::offer:
    case GrainControl::accept:
    case GrainControl::transferred:
    case GrainControl::arrived:
        return on_transfer_message(control);
    case GrainControl::hold:
    case GrainControl::holding:
    case GrainControl::proceed:
        return on_barrier_message(control);
    default:
        return hosting_ && !is_held() ? handle_command(control) : commands_.push_back(control);
    }
}

void Route::ended(ExitReason const& reason)
{
    hosting_ ? hosting_->ended(reason) : commands_.push_back({GrainControl::kill});
}

void Route::redirect_pending_subscribers(NodeId host)
{
    for (SubscriptionId const subscription : std::exchange(pending_subscribers_, {})) {
        context_.tell(subscription, {.kind = GrainControl::redirect, .node = host});
    }
}

// The replies bypass the grain's held effects, because its turn may be waiting for a waiter.
void Route::reply_to_waiters(NodeId host)
{
    EffectBuffer* const effects = std::exchange(current().effects, nullptr);
    for (Reply<NodeId>& reply : std::exchange(waiters_, {})) {
        reply.send(host);
        is_pinned_ = true;
        used_ = context_.now();
    }
    current().effects = effects;
}

// -- looking for the host

bool Route::look_up()
{
    Lookup::Outcome const outcome = lookup_->advance();
    if (outcome == Lookup::Outcome::pending) {
        return false;
    }
    LoadResult result = std::move(lookup_->result());
    lookup_.reset();
    if (migration_ && migration_->has_transferred_mailbox &&
        context_.placement.membership()->is_active(migration_->target)) {
        // The grain must follow its mailbox.
        if (outcome == Lookup::Outcome::store_failed) {
            lookup_.emplace(context_, 2 * RouteContext::soon);
            return true;
        }
        if (result.row.owner == context_.self && result.row.epoch == migration_->epoch) {
            lookup_.emplace(context_, StoreClaim{context_.key(), context_.self, migration_->epoch,
                                                 migration_->target});
            return true;
        }
    }
    if (auto const move = std::move(migration_)) {
        Metrics& metrics = context_.runtime.metrics;
        metrics.migrations.increment(move->reason,
                                     result.row.owner == move->target ? "migrated" : "failed");
        metrics.migration_frozen.observe(
            nanoseconds(context_.runtime.elapsed_nanoseconds() - move->begun));
    }
    if (outcome == Lookup::Outcome::found) {
        found(std::move(result));
    } else if (outcome == Lookup::Outcome::no_capable_node) {
        context_.placement.host.report_once(
            LogLevel::error,
            fmt::format("cluster: no node offers what {} requires. Start a node with --offers",
                        grain().type().name));
        refuse(AskError{AskError::NoCapableNode{}});
    } else if (result.status == StoreStatus::elsewhere) {
        if (result.owner_process != 0) {
            context_.placement.host.report_once(
                LogLevel::error, fmt::format("cluster: process {} uses the store without "
                                             "--cluster. Calls to its grains fail until it ends",
                                             result.owner_process));
        }
        refuse(AskError{AskError::ActiveElsewhere{result.owner_process}});
    } else {
        store_failed(result);
    }
    return true;
}

void Route::found(LoadResult result)
{
    if (result.row.owner != context_.self) {
        redirect_pending_subscribers(result.row.owner);
        return subscribe(result.row.owner);
    }
    attempts_ = 0;
    std::uint64_t const epoch = result.row.epoch;
    hosting_ =
        std::make_unique<Hosting>(context_, std::move(result), incoming_transfer_ != nullptr);
    if (auto const transferred = std::move(incoming_transfer_)) {
        transferred->put_into_mailbox(epoch);
    }
    if (context_.placement.is_draining) {
        begin({context_.placement.choose_another(grain().type()), "drain",
               context_.placement.migrations});
    }
}

// The grain may still be active on some node, so the other members are asked in turn.
void Route::store_failed(LoadResult const& result)
{
    context_.runtime.metrics.store_errors.increment("lookup");
    context_.placement.host.outage().report_permanent(grain().text(), result.failure);
    auto const membership = context_.placement.membership();
    if (result.failure.is_row_specific || context_.now() - used_ > seconds(10).millis()) {
        return refuse(AskError{AskError::StorageFailed{false}});
    }
    redirect_pending_subscribers(0);
    std::vector<NodeId> others;
    for (Member const& member : membership->members) {
        if (member.status == Member::active && member.id != context_.self) {
            others.push_back(member.id);
        }
    }
    if (!others.empty() && membership->is_active(context_.self)) {
        subscribe(others[attempts_ % others.size()], GrainControl::subscribe_if_hosted);
    }
}

void Route::refuse(AskError const& error)
{
    incoming_transfer_.reset();
    grain().refuse_messages(error);
    notify_watchers(context_.cell, ExitReason{ExitReason::error{error.name()}});
    context_.cell.cold_state->stop_requested = false;
    redirect_pending_subscribers(0);
    reply_to_waiters(0);
    commands_.clear();
    tokens_.clear();
    attempts_ = 0;
}

// -- when another node is the host

void Route::subscribe(NodeId node, GrainControl::Kind how)
{
    subscription_ = Subscription{{node, context_.placement.peers.new_number()}, context_.on(node)};
    context_.tell(subscription_->subscription, {how});
}

void Route::unsubscribe()
{
    context_.tell(subscription_->subscription, {GrainControl::release});
    hint_ = subscription_->subscription.node;
    subscription_.reset();
}

void Route::lose_host()
{
    if (subscription_->watches) {
        notify_watchers(context_.cell, node_lost());
    }
    subscription_.reset();
}

GrainRoute::Place Route::pass_on(bool is_wanted)
{
    Cell& cell = context_.cell;
    auto& [subscription, host, is_granted, watches] = *subscription_;
    used_ = is_needed(is_wanted) ? context_.now() : used_;
    redirect_pending_subscribers(subscription.node);
    if (is_watched()) {
        context_.wake_within(10 * RouteContext::soon);
        if (!std::exchange(watches, true)) {
            context_.tell(subscription, {GrainControl::watch});
        }
    }
    if (is_wanted) {
        context_.tell(subscription, {GrainControl::activate});
    }
    bool migrations = false;
    // Hold commands back during a barrier, because the current subscription would be mistaken for a
    // sign that the commands have completed.
    for (GrainControl const& command :
         barrier_ ? std::vector<GrainControl>() : std::exchange(commands_, {})) {
        migrations = migrations || command.kind == GrainControl::migrate;
        context_.tell(subscription, command);
    }
    for (SuspendedTimer& timer : std::exchange(timers_, {})) {
        context_.placement.peers.send_timer(host, std::move(timer));
    }
    if (migrations) { // the next subscription is granted after the migration
        unsubscribe();
        return locate(false);
    }
    if (commands_.empty()) {
        reply_to_waiters(subscription.node);
    }
    while (has_message(cell)) {
        if (!has_capacity(host)) {
            context_.runtime.add_waiting_sender(*host.cell, cell);
            if (!has_capacity(host)) {
                return Place::unknown;
            }
        }
        forward_message(cell, host);
    }
    for (Barrier::Token& token : std::exchange(tokens_, {})) {
        context_.placement.peers.keep_until_acked(*host.cell, std::move(token));
    }
    if (std::exchange(cell.cold_state->stop_requested, false)) {
        context_.tell(subscription, {GrainControl::stop});
    }
    return Place::elsewhere;
}

void post_to_route(Address grain, std::function<void(Route&)> work)
{
    auto call = make_call([work = std::move(work)](Cell& cell) {
        work(static_cast<Route&>(*activation_of(cell).route()));
    });
    post_call(grain, std::move(call));
}

} // namespace janus::detail
