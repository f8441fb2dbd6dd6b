// Implements what the states of a Route share, in the order of the class RouteContext.

#include "placement/route_context.hpp"

#include <janus/mailbox.hpp>

#include "activation/admission.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "commit/grain_metrics.hpp"
#include "task/until.hpp"

namespace janus::detail {

// -- Waiting work

PendingWork& RouteContext::pending()
{
    if (!pending_) {
        pending_ = std::make_unique<PendingWork>();
    }
    return *pending_;
}

void RouteContext::release_pending_if_empty()
{
    if (pending_ && pending_->is_empty()) {
        pending_.reset();
    }
}

bool RouteContext::is_watched() const
{
    return !cell().cold_state->monitors.empty() || !cell().cold_state->links.empty();
}

bool RouteContext::is_needed() const
{
    return has_message(cell()) || is_activation_wanted || is_watched() ||
           cell().cold_state->stop_requested || (pending_ && pending_->needs_host());
}

void RouteContext::request_activation()
{
    is_activation_wanted = true;
    grain.request_activation();
}

void RouteContext::redirect_subscribers(NodeId host)
{
    JANUS_ASSERT(host == 0 || host != self); // a reply that names its sender would be a grant
    if (pending_) {
        for (PendingSubscriber const subscriber : std::exchange(pending_->subscribers, {})) {
            reply(subscriber.id, host);
        }
    }
}

void RouteContext::reply_to_host_queries(NodeId host)
{
    for (Reply<NodeId>& query : std::exchange(pending().host_queries, {})) {
        reply_at_once(query, host);
        retain_until = now() + retention_time;
    }
}

void RouteContext::refuse_all(AskError const& error)
{
    grain.refuse_messages(error);
    notify_watchers(cell(), ExitReason{ExitReason::error{error.name()}});
    cell().cold_state->stop_requested = false;
    is_activation_wanted = false;
    redirect_subscribers(0);
    reply_to_host_queries(0);
    for (GrainControl const& command : pending_->commands) {
        reply(ExchangeId::of(command), 0);
    }
    pending_.reset(); // fails the calls of `cluster.migrate`
}

// -- Other nodes and time

Address RouteContext::address_on(NodeId node) const
{
    Address there = address_of(cell());
    there.cell = &placement.peers.cell_for(node);
    return there;
}

void RouteContext::send(ExchangeId exchange, GrainControl control) const
{
    control.exchange = exchange.number;
    if (exchange.node == self) {
        control.from = self;
        placement.host.tell(address_of(cell()), std::move(control));
    } else {
        placement.peers.tell(address_on(exchange.node), std::move(control));
    }
}

void RouteContext::reply(ExchangeId request, NodeId host) const
{
    if (request.number != 0) {
        send(request, {.kind = GrainControl::reply, .node = host});
    }
}

void RouteContext::wake_within(Duration time)
{
    Duration const due = now() + time;
    if (timer_.fired.exchange(false, std::memory_order_acq_rel) || !timer_due_ ||
        due < *timer_due_) {
        timer_due_ = due;
        disarm(timer_);
        arm(timer_, cell(), due.millis());
    }
}

// -- The store

PolledTask<LoadResult> RouteContext::read_row(std::size_t max_bytes)
{
    Completion<LoadResult> reading(cell());
    StoreLoad& load = grain.store_gate().load();
    placement.host.store().locate({row_of(grain), max_bytes}, load.counted(reading.callback()));
    LoadResult result = co_await reading;
    if (result.status == StoreStatus::done) {
        grain.note_store_success(StoreAccess::read);
    }
    co_return result;
}

PolledTask<LoadResult> RouteContext::claim_row(StoreClaim claim)
{
    Completion<LoadResult> claiming(cell());
    StoreLoad& load = grain.store_gate().load();
    bool const is_unproven = claim.to == self && !placement.can_activate(grain);
    std::size_t const max_bytes = claim.max_bytes;
    placement.host.store().claim(std::move(claim), load.counted(claiming.callback()));
    LoadResult result = co_await claiming;
    if (is_unproven && result.status != StoreStatus::unavailable) {
        placement.note_unproven_claim(grain.type().name, grain.store_shard(), self);
    }
    if (result.status == StoreStatus::conflict || result.status == StoreStatus::unknown) {
        auto reading = read_row(max_bytes);
        result = co_await reading;
    } else if (result.status == StoreStatus::done) {
        grain.note_store_success(StoreAccess::read);
    }
    co_return result;
}

PolledTask<> RouteContext::back_off(StoreRetry& retry, StoreFailure const& failure)
{
    runtime().get<GrainMetrics>().store_errors.increment("lookup");
    retry.back_off(failure);
    co_await until(rechecked([&] {
        if (grain.is_store_away(StoreAccess::read)) {
            refuse_new_asks(cell());
        }
        return retry.is_due();
    }));
}

} // namespace janus::detail
