// The part of Route that runs while this node hosts the grain.

#include "actor/cold_state.hpp"
#include "placement/route.hpp"

namespace janus::detail {

GrainRoute::Permit Route::permit()
{
    if (is_lost()) {
        return Permit::lost;
    }
    watch_barrier(); // a failed migration may have left a barrier
    serve();
    if (context_.has_lease() || context_.runtime.should_inject(PlantedBug::replies_without_lease)) {
        return Permit::held;
    }
    context_.wake_within(RouteContext::soon);
    return Permit::lapsed;
}

bool Route::expects_messages()
{
    return context_.placement.is_leaving && hosting_ && hosting_->has_subscribers();
}

void Route::activated()
{
    hosting_->renewed_timers = context_.cell.cold_state->timers.messages();
}

void Route::deactivated()
{
    if (hosting_->is_leaving()) {
        timers_ = context_.cell.cold_state->timers.suspend_all_but(hosting_->renewed_timers);
    }
}

void Route::serve()
{
    if (!hosting_->move() && !is_held()) {
        for (GrainControl const& command : std::exchange(commands_, {})) {
            handle_command(command);
        }
        for (SuspendedTimer& timer : std::exchange(timers_, {})) {
            resume_timer(address_of(context_.cell), std::move(timer));
        }
    }
    hosting_->check_migration_timeout();
    if (context_.placement.is_leaving) {
        // Other nodes keep their messages until this one has left, and then find a new host.
        hosting_->revoke_once();
    } else if (!hosting_->move() &&
               !context_.runtime.should_inject(PlantedBug::ignores_pending_subscriber)) {
        // A grant implies that all earlier commands are done. The previous host is exempt, because
        // it may need a subscription to end the hold.
        for (SubscriptionId const subscription : std::exchange(pending_subscribers_, {})) {
            commands_.empty() || subscription.node == hold_.node
                ? hosting_->grant(subscription)
                : pending_subscribers_.push_back(subscription);
        }
        if (commands_.empty()) {
            reply_to_waiters(context_.self);
        }
    }
    if (!tokens_.empty() && !hosting_->is_leaving()) {
        hosting_->keep_mailbox_ahead();
        tokens_.clear();
    }
}

void Route::handle_command(GrainControl const& command)
{
    switch (command.kind) {
    case GrainControl::activate:
        return grain().request_activation();
    case GrainControl::overdue:
        return grain().note_overdue_row();
    case GrainControl::deactivate:
        return grain().request_deactivation(DeactivationReason::requested);
    case GrainControl::stop:
        return request_stop(address_of(context_.cell), {});
    case GrainControl::kill:
        return request_kill(address_of(context_.cell));
    case GrainControl::migrate:
        is_pinned_ = true;
        used_ = context_.now();
        return begin({command.node, "requested"});
    default:
        return; // a command from a newer version
    }
}

void Route::begin(Migration move)
{
    auto const membership = context_.placement.membership();
    // Do not migrate during a hold. The previous host may need a subscription to end the hold, and
    // none is granted during a migration.
    if (hosting_ && !is_held() && membership->is_active(move.target) &&
        membership->find(move.target)->revision_of(grain().type().name) != 0) {
        hosting_->begin(std::move(move));
    }
}

Option<String> Route::destination() const
{
    auto const membership = context_.placement.membership();
    Member const* const target =
        hosting_->is_leaving() ? membership->find(hosting_->move()->target) : nullptr;
    return target != nullptr ? Option<String>(target->name) : none;
}

void Route::on_transfer_message(GrainControl const& control)
{
    SubscriptionId const offer{control.from, control.subscription};
    if (control.kind == GrainControl::transferred) {
        context_.tell(offer, {GrainControl::arrived});
    } else if (control.kind != GrainControl::offer) {
        hosting_ ? hosting_->on_reply(control) : void();
    } else if (!hosting_ && !is_lost() && !(subscription_ && subscription_->is_granted)) {
        // Create the transfer before checking for a drain, so that a drain that starts now waits
        // for it.
        auto expected = std::make_unique<MailboxTransfer>(context_, control.epoch);
        if (!context_.placement.is_draining) {
            incoming_transfer_ = std::move(expected);
            context_.tell(offer, {GrainControl::accept});
        }
    }
}

void Route::accept_transferred(OwnedEnvelope message)
{
    if (incoming_transfer_) {
        incoming_transfer_->add(std::move(message));
    }
}

bool Route::raise_barrier()
{
    if (barrier_ && !barrier_->is_of(*hosting_->move())) {
        return false;
    }
    if (std::vector<Address> const receivers = receivers_.take();
        !receivers.empty() && !context_.runtime.should_inject(PlantedBug::overtakes_itself)) {
        barrier_ = std::make_unique<Barrier>(context_, *hosting_->move(), receivers);
        watch_barrier();
    }
    return !barrier_ || barrier_->is_held();
}

void Route::watch_barrier()
{
    if (barrier_ && barrier_->tries_to_end()) {
        barrier_.reset();
    }
}

bool Route::is_held()
{
    std::int64_t const left = held_until_ == 0 ? 0 : held_until_ - context_.now();
    if (left > 0) {
        context_.wake_within(left);
    }
    return left > 0;
}

void Route::on_barrier_message(GrainControl const& control)
{
    SubscriptionId const hold{control.from, control.subscription};
    if (control.kind == GrainControl::hold) {
        hold_ = hold;
        held_until_ = context_.now() + RecentReceivers::max_transit_ms;
        context_.tell(hold, {GrainControl::holding});
    } else if (control.kind == GrainControl::proceed && hold == hold_) {
        held_until_ = 0;
    } else if (control.kind == GrainControl::holding && barrier_) {
        barrier_->on_reply(control);
    }
}

void Route::hand_over()
{
    migration_ = std::make_unique<Migration>(*hosting_->move());
    // Also take along the timers that have only just arrived with the grain.
    std::ranges::move(context_.cell.cold_state->timers.suspend_all_but({}),
                      std::back_inserter(timers_));
    if (migration_->was_active || !timers_.empty()) {
        commands_.push_back({GrainControl::activate});
    }
    lookup_.emplace(
        context_, StoreClaim{context_.key(), context_.self, migration_->epoch, migration_->target});
    hosting_.reset();
    attempts_ = 1;
    used_ = context_.now();
}

} // namespace janus::detail
