#include "group/group_service.hpp"

#include <optional>
#include <type_traits>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>

#include "message/mailbox/backpressure.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/link/pacing.hpp"

namespace janus::detail {

namespace {

// The cell's backlog counts the queued work, so publishers pause as they do for a full mailbox.
constexpr ActorKind group_service_kind{"groups", MailboxLimits()};

// Changes of presence are merged for this long, so that a wave of reconnections costs each member
// only a few events. Members and nodes that are behind are checked at the same interval.
constexpr Duration flush_interval = milliseconds(100);

// This is just longer than a caller waits, so that a query without a reply can then be forgotten.
constexpr Duration group_query_timeout = seconds(31);

// Each signal counts as this many deliveries, so that a turn gives one member fewer messages than
// that member handles in its own turn.
constexpr std::size_t signal_cost = 64;

} // namespace

GroupService::GroupService(Cell& own_cell, Peers* peers, GroupView const& view)
    : SignalBody(own_cell), address_(address_of(own_cell)),
      sender_(*own_cell.runtime, peers,
              {address_, [this](NodeId self,
                                GroupFrame frame) { post_frame(self, self, std::move(frame)); }}),
      timer_(own_cell)
{
    own_cell.kind.store(&group_service_kind, std::memory_order_relaxed);
    set_view(view); // so that the first announcement precedes the first publication
}

// -- any thread

template <class F> void GroupService::post(F task, Level level)
{
    if (cell().backlog.fetch_add(level) == 0) {
        cell().runtime->begin_pending();
    }
    auto call = [this, task = std::move(task), level](Cell&) mutable {
        task();
        if (relays_.has_changes() && !std::exchange(delays_idleness_, true)) {
            cell().runtime->begin_pending();
        }
        if (cell().backlog.fetch_sub(level) == level) {
            cell().runtime->end_pending();
        }
    };
    post_call(address_, make_call(std::move(call)));
}

void GroupService::post_view(GroupView view)
{
    post([this, view = std::move(view)] { set_view(view); });
}

void GroupService::post_frame(NodeId self, NodeId from, GroupFrame frame)
{
    Level level = one_message;
    std::optional<QueuedMarkers::Marker> marker;
    auto const weigh_or_drop = [&]<class F>(F& content) {
        if constexpr (std::is_same_v<F, GroupPublish> || std::is_same_v<F, GroupMessage>) {
            // Other nodes do not pause for this queue, so only dropping can limit its size.
            if (weight_of(cell().backlog.load()) > group_service_kind.limits.weight) {
                content.publication = Publication::dropped();
                marker.emplace(F::kind, content.group);
            }
            level += weight_of_bytes(sizeof frame + content.publication.size());
        }
    };
    std::visit(weigh_or_drop, frame);
    if (!marker) {
        markers_.clear(from);
    } else if (!markers_.add(from, *marker)) {
        return;
    }
    auto task = [this, self, from, marker, frame = std::move(frame)]() mutable {
        if (marker) {
            markers_.remove(from, *marker);
        }
        if (self == view_.self && view_.is_live(from)) {
            on_frame(from, std::move(frame));
        }
    };
    post(std::move(task), level);
}

// The caller creates the monitor, so that it belongs to the incarnation that is joining.
void GroupService::post_join(JoinRequest request)
{
    Address const actor = request.actor;
    std::uint64_t const monitor = request.monitor = cell().runtime->new_monitor();
    post([this, request = std::move(request)]() mutable { relays_.join(std::move(request)); });
    post_signal_about(actor, Signal::Kind::monitor, address_, monitor);
}

void GroupService::post_leave(String group, Address actor)
{
    post([this, group = std::move(group), actor] { relays_.leave(group, actor); });
}

void GroupService::post_query(String group, bool wants_keys, Reply<GroupList> reply)
{
    post([this, group = std::move(group), wants_keys, reply = std::move(reply)]() mutable {
        ask_home({.group = group, .wants_keys = wants_keys}, std::move(reply));
    });
}

GroupOverview GroupService::survey()
{
    post([this] { survey_.update(homes_.all()); });
    return survey_.overview();
}

// -- the protocol

void GroupService::set_view(GroupView view)
{
    GroupView const before = std::exchange(view_, std::move(view));
    bool const has_rejoined = view_.self != before.self;
    homes_.set_view(view_);
    // Every version is announced, because this node may have skipped one with other candidates.
    if (!has_rejoined && view_.version == before.version && view_.active == before.active &&
        view_.candidates == before.candidates) {
        return;
    }
    sender_.set_view(view_);
    relays_.follow_homes(has_rejoined);
    if (has_rejoined || view_.candidates != before.candidates) {
        queries_.fail_all(); // repeats each query at its present home
    }
    for (NodeId const node : view_.active) {
        sender_.send(node, GroupCandidates{view_.candidates, view_.version,
                                           sender_.has_published_as_former_member()});
    }
}

void GroupService::on_frame(NodeId from, GroupFrame frame)
{
    auto const dispatch = [&]<class F>(F& content) {
        if constexpr (std::is_same_v<F, GroupCandidates>) {
            homes_.on_candidates(from, std::move(content));
        } else if constexpr (std::is_same_v<F, GroupList>) {
            queries_.on_reply(std::move(content));
        } else if constexpr (std::is_same_v<F, GroupMessage>) {
            turn_cost_ += relays_.on_frame(from, content);
        } else if constexpr (std::is_same_v<F, GroupAck> || std::is_same_v<F, GroupKeys>) {
            relays_.on_frame(from, content);
        } else {
            homes_.on_frame(from, std::move(content));
        }
    };
    std::visit(dispatch, frame);
}

void GroupService::ask_home(GroupQuery query, Reply<GroupList> reply)
{
    query.number = ++last_query_;
    auto done = [this, query, reply = std::move(reply)](Result<GroupList> list) mutable {
        if (list.is_ok()) {
            reply.send(std::move(*list));
        } else if (!reply.reply_slot()->is_abandoned()) {
            ask_home(query, std::move(reply));
        }
    };
    queries_.open<GroupList>(query.number, group_query_timeout, std::move(done));
    sender_.send(sender_.home_of(query.group), query);
}

// -- the turn

// Signals are only queued here, because a turn cannot yield between two signals.
Turn GroupService::handle(std::unique_ptr<Signal> signal)
{
    if (signal->kind == Signal::Kind::call || signal->kind == Signal::Kind::down) {
        queue_.push_back(std::move(signal));
    } else {
        refuse_signal(*signal);
    }
    return Turn::continues;
}

bool GroupService::has_work() noexcept
{
    return !queue_.empty() || queries_.has_work() || timer_.has_fired() ||
           (!timer_.is_running() && needs_timer());
}

Turn GroupService::work()
{
    if (timer_.take_fired()) {
        on_timer();
    }
    queries_.expire();
    for (turn_cost_ = 0; !queue_.empty() && turn_cost_ < ClusterThresholds::max_group_turn_cost();
         turn_cost_ += signal_cost) {
        handle_queued();
    }
    release_waiting(cell());
    if (needs_timer()) {
        timer_.start(flush_interval);
    }
    return Pacing::try_yield(cell()) ? Turn::over : Turn::continues;
}

void GroupService::handle_queued()
{
    std::unique_ptr<Signal> const signal = std::move(queue_.front());
    queue_.pop_front();
    if (signal->kind == Signal::Kind::call) {
        signal->work->run(cell());
    } else {
        relays_.on_down(signal->monitor, signal->from);
    }
}

bool GroupService::needs_timer() const
{
    return relays_.needs_flush() || homes_.has_relay_behind() || sender_.owes_markers();
}

void GroupService::on_timer()
{
    relays_.flush();
    homes_.resume_relays();
    sender_.send_markers();
    if (std::exchange(delays_idleness_, false)) {
        cell().runtime->end_pending();
    }
}

} // namespace janus::detail
