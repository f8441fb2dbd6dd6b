#include "client/client_route.hpp"

#include <utility>

#include <fmt/format.h>

#include <janus/mailbox.hpp>

#include "activation/grain_host.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "peer/client_peers.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/peer.hpp"
#include "placement/route_context.hpp"
#include "placement/subscription.hpp"

namespace janus::detail {

namespace {

// A grain that is in use is located this often. After a migration, its messages take an extra hop
// for at most this long.
constexpr Duration locate_interval = seconds(2);

// Each LocateFrame counts towards the node's limit on open requests, most of which is for asks.
constexpr std::size_t max_open_locates = max_client_requests / 4;
constexpr Duration locate_retry_delay = milliseconds(100);

} // namespace

void ClientRoute::never_active()
{
    assertion_failed("a client activates no grain", __FILE__, __LINE__);
}

bool ClientRoute::is_needed() const
{
    return has_message(grain_.cell()) || !host_queries_.empty();
}

// The Connector wakes every grain's cell when a link changes.
GrainRoute::Place ClientRoute::locate(bool is_wanted)
{
    refuse_commands(is_wanted);
    // This is read once. A message that arrives later must not wait for a link that nobody sought.
    bool const needs_link = is_needed();
    if (!try_choose_link(needs_link)) {
        return needs_link ? Place::unknown : Place::elsewhere;
    }
    bool has_forwarded_all = true;
    if (has_message(grain_.cell())) {
        via_->has_sent = was_used_ = true;
        has_forwarded_all = forward_mailbox(grain_.cell(), address_on_link());
    }
    confirm_when_due();
    return has_forwarded_all ? Place::elsewhere : Place::unknown;
}

// Returns whether messages may be sent through `via_` now. A new link is checked again after it has
// been counted as used, because the Connector may have released it in between.
bool ClientRoute::try_choose_link(bool needs_link)
{
    while (!via_ || should_change_link()) {
        if (via_ && !via_->is_confirmed() && !via_->link->is_lost()) {
            send_locate();
            return false;
        }
        via_.reset();
        Gateways::LinkPointer link = needs_link ? gateways_.choose(host_) : nullptr;
        if (link == nullptr) {
            return false;
        }
        host_ = link->node == host_ ? host_ : 0;
        via_.emplace(std::move(link));
    }
    return true;
}

bool ClientRoute::should_change_link() const
{
    return !via_->link->is_usable() ||
           (host_ != via_->link->node && gateways_.has_usable_link_to(host_));
}

void ClientRoute::confirm_when_due()
{
    bool const is_due = locate_timer_.take_fired() || host_ == 0;
    if (!host_queries_.empty() || (via_->has_sent && is_due)) {
        send_locate();
    } else if (via_->has_sent) {
        locate_timer_.start(locate_interval);
    }
}

void ClientRoute::send_locate()
{
    if (via_->locating) {
        return;
    }
    locate_timer_.stop();
    if (via_->link->locates.count() >= max_open_locates) {
        return locate_timer_.start(locate_retry_delay);
    }
    via_->has_sent = false;
    via_->locating.emplace(via_->link->locates);
    via_->locate_number = gateways_.peers.new_number();
    via_->only_confirms = host_queries_.empty();
    via_->link->peer.post([grain = address_on_link(), number = via_->locate_number,
                           only_confirms = via_->only_confirms](Peer& peer) {
        LocateFrame const frame{peer.context().references.name_of(grain), number, only_confirms};
        peer.send_frame(grain, to_frame(frame));
    });
}

void ClientRoute::on_control(GrainControl const& control)
{
    if (control.kind != GrainControl::reply) {
        return report_unsupported();
    }
    if (via_ && via_->locating && control.exchange == via_->locate_number) {
        via_->locating.reset();
        host_ = control.node;
        if (host_ == 0 && via_->only_confirms) {
            return; // a query that has arrived since then needs a frame of its own
        }
        for (Reply<NodeId>& query : std::exchange(host_queries_, {})) {
            reply_at_once(query, host_);
        }
    }
}

Address ClientRoute::address_on_link() const
{
    Address there = address_of(grain_.cell());
    there.cell = via_->link->peer.cell;
    return there;
}

bool ClientRoute::try_release_cell()
{
    if (!is_settled() || is_needed()) {
        return false;
    }
    GrainHost& host = grain_.host();
    if (host_ != 0 && (!idle_timer_.take_fired() || std::exchange(was_used_, false))) {
        idle_timer_.start(host.cell_count() > ClusterThresholds::max_idle_routes.as_signed()
                              ? seconds(1)
                              : RouteContext::retention_time);
        return false;
    }
    return host.try_release(grain_.cell());
}

void ClientRoute::refuse_commands(bool is_activation_wanted)
{
    Cell& cell = grain_.cell();
    has_message(cell); // finds a request to stop
    ColdState& cold_state = *cell.cold_state;
    bool const is_watched = !cold_state.monitors.empty() || !cold_state.links.empty();
    if (std::exchange(cold_state.stop_requested, false) || is_activation_wanted || is_watched) {
        report_unsupported();
        notify_watchers(cell, not_on_client());
    }
}

void ClientRoute::report_unsupported() const
{
    grain_.host().report_once(
        LogLevel::error,
        fmt::format("a client can only send to a grain of the type {} and ask it; it cannot "
                    "monitor, link to, supervise, activate, deactivate, stop or kill it",
                    shown_name(grain_.type().name)));
}

} // namespace janus::detail
