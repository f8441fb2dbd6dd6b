#include "placement/migration_target.hpp"

#include "activation/admission.hpp"
#include "message/mailbox/inbox_level.hpp"
#include "peer/cluster_bugs.hpp"

namespace janus::detail {

namespace {

// The row is read this often without a word from the source, whose link may have been cut.
constexpr Duration row_check_interval = seconds(1);
// The barrier has a time limit, because a receiver with a full mailbox may be asking this grain.
constexpr Duration barrier_timeout = milliseconds(RecentReceivers::max_transit_ms);

} // namespace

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
        auto reading = context_.read_row();
        LoadResult result = co_await reading;
        bool const is_read = result.status == StoreStatus::done;
        if (is_transient(result)) {
            auto waiting = context_.back_off(retry, result.failure);
            co_await waiting;
        } else if (is_read && result.row.owner == context_.self) {
            hosting_ = std::make_unique<Hosting>(context_, std::move(result), none);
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
