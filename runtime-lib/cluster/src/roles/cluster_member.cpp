// ClusterMember starts and stops the parts of a member in order, and passes each event of the
// membership on to the parts that depend on it.

#include "roles/cluster_member.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "activation/health.hpp"
#include "peer/cluster_bugs.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/peer.hpp"
#include "placement/activation_trials.hpp"
#include "placement/route.hpp"
#include "platform/platform.hpp"
#include "quarantine/quarantine.hpp"
#include "transport/certificate_monitor.hpp"

namespace janus::detail {

namespace {

// With `send`, a watcher whose mailbox is full would pause the membership protocol. The dead letter
// is logged.
void notify_watcher(ActorRef<ClusterEvent> const& watcher, auto event)
{
    static_cast<void>(watcher.try_send(std::move(event)));
}

// A member that is seen for the first time is reported as "listed" and not as "up", because it
// may have died long ago.
void log_member(Runtime& runtime, LogLevel routine_level, Member const& member,
                ViewChange const& change)
{
    auto const log = [&](LogLevel level, std::string_view what) {
        runtime.log().write(level, fmt::format("cluster: {} '{}' {}",
                                               member.id == change.self ? "this node" : "node",
                                               member.name.view(), what));
    };
    if (member.status == Member::dead) {
        runtime.get<ClusterMetrics>().evictions.increment(member.reason_text());
        log(LogLevel::warning, fmt::format("is declared dead by {}", member.reason_text()));
    } else if (member.status == Member::left) {
        log(routine_level, member.has_failed_to_join() ? "could not join" : "has left");
    } else if (member.status == Member::active && member.is_draining) {
        log(routine_level, "is draining");
    } else if (member.status == Member::active) {
        bool const is_first_sight = change.before.find(member.id) == nullptr;
        log(routine_level,
            fmt::format("is {} at {}", is_first_sight ? "listed" : "up", member.address.view()));
    }
}

} // namespace

// ClusterWatchers sends the events of `cluster.watch` to the actors that have subscribed. It runs
// on the network thread.
class ClusterWatchers final : public MembershipListener {
public:
    // Subscribes the actor, and sends it `Up` for each active member of `view`.
    void add(ActorRef<ClusterEvent> const& actor, MembershipView const& view)
    {
        std::erase_if(watchers_,
                      [&](auto const& known) { return known == actor || !known.is_alive(); });
        watchers_.push_back(actor);
        for (Member const& member : view.members) {
            if (member.status == Member::active) {
                notify_watcher(actor, ClusterEvent::Up{member.name});
            }
            if (member.status == Member::active && member.is_draining) {
                notify_watcher(actor, ClusterEvent::Draining{member.name});
            }
        }
    }

    void remove(ActorRef<ClusterEvent> const& actor) { std::erase(watchers_, actor); }

    void on_view_changed(ViewChange const& change) override
    {
        std::erase_if(watchers_, [](auto const& watcher) { return !watcher.is_alive(); });
        NodeId const active_self = change.after.is_active(change.self) ? change.self : 0;
        if (active_self_ != 0 && active_self_ != active_self) {
            cut_self_ = active_self_;
            tell_all(ClusterEvent::Cut{});
        }
        active_self_ = active_self;
        for (Member const& member : change.changed_members()) {
            bool const was_active = change.before.is_active(member.id);
            if (member.id == cut_self_) {
                continue;
            }
            if (member.status == Member::active && !was_active) {
                tell_all(ClusterEvent::Up{member.name});
            }
            if (member.status == Member::active && member.is_draining) {
                tell_all(ClusterEvent::Draining{member.name});
            } else if (was_active && !member.is_live()) {
                tell_all(ClusterEvent::Down{member.name, String(member.reason_text())});
            }
        }
    }

private:
    template <class Event> void tell_all(Event const& event) const
    {
        for (ActorRef<ClusterEvent> const& watcher : watchers_) {
            notify_watcher(watcher, event);
        }
    }

    std::vector<ActorRef<ClusterEvent>> watchers_;
    NodeId active_self_ = 0; // this node's id, while watchers know it as an active member
    NodeId cut_self_ = 0;    // the former id for which they have received `Cut`
};

// -- Joining and serving

ClusterMember::ClusterMember(Options const& options, Net* net, Clock& clock, GrainHost& host)
    : options_(options), runtime_(host.runtime()), clock_(clock),
      network_(
          options, net,
          [this](auto line) { peers_.rejections().add(Rejected::unauthenticated, line); },
          &runtime_),
      lease_(clock), peers_(runtime_, network_.net(), options.cluster.name),
      placement_(host, peers_, lease_), drain_(placement_),
      watchers_(std::make_unique<ClusterWatchers>())
{}

ClusterMember::~ClusterMember() = default;

void ClusterMember::start(std::vector<MemberExtension*> extensions)
{
    // This node may be given a dead member's grain before its own view shows the death.
    peers_.on_disconnected = [this](NodeId node) {
        auto const view = placement_.membership();
        if (view->is_active(node) && !view->find(node)->is_draining) {
            note_lost_node();
        }
    };
    extensions_ = std::move(extensions);
    for (MemberExtension* const extension : extensions_) {
        extension->attach(*this);
    }
    FencedStore& store = placement_.host.shared_store();
    Member self = network_.listen(peers_, placement_.host);
    for (MemberExtension const* const extension : extensions_) {
        extension->add_services(self.program);
    }
    Identity identity(std::move(self), options_.cluster.node.empty());
    reach_.start(identity.description.program);
    membership_ = std::make_unique<Membership>(
        Membership::Settings{
            std::move(identity),
            options_.cluster.store_grace_period,
            {[this] { return report(); }, [this] { return reach_.has_first_results(); }}},
        store, peers_, clock_, lease_);
    membership_->add_listener(*this);
    membership_->add_listener(sessions_);
    membership_->add_listener(*watchers_);
    for (MemberExtension* const extension : extensions_) {
        membership_->add_listener(*extension);
    }
    network_.net().after(0, [this] {
        membership_->start();
        rebalancer_.start();
    });
}

void ClusterMember::wait_until_joined()
{
    while (!runtime_.block_until([this] { return lease_.is_held(); },
                                 runtime_.elapsed_milliseconds() + 2)) {
        if (is_ending_ && !placement_.membership()->is_active(lease_.holder())) {
            throw ClusterError("the node was stopped before it had joined the cluster");
        }
        if (LockGuard const guard(lock_); !refusal_.empty()) {
            throw ClusterError(
                fmt::format("cannot join the cluster '{}': {}", peers_.cluster(), refusal_));
        }
    }
    notify_service_manager_if_ready();
}

void ClusterMember::begin_serving()
{
    network_.net().after(0, [this] {
        membership_->begin_serving();
        std::ranges::for_each(extensions_, &MemberExtension::on_serving);
    });
}

// Readiness follows the view, because another node may be stopped as soon as this one is ready, and
// must then find its successor there.
bool ClusterMember::is_listed_as_starting()
{
    auto const view = placement_.membership();
    NodeId const self = member_id(); // The network thread changes it when the node joins again.
    return view->is_live(self) && view->find(self)->is_starting;
}

void ClusterMember::notify_service_manager_if_ready()
{
    if (lease_.is_held() && !is_ending_ && !runtime_.is_starting && !is_listed_as_starting() &&
        !has_reported_readiness_.exchange(true)) {
        platform::notify_service_manager("READY=1");
    }
}

bool ClusterMember::has_serving_peer()
{
    auto const view = placement_.membership();
    return std::ranges::any_of(view->members, [this](Member const& member) {
        return member.is_serving() && member.id != member_id();
    });
}

// The grains that `main` has called while no node served must not run the calls of other nodes.
void ClusterMember::hand_over_if_starting()
{
    constexpr std::size_t batch_size = 1'000; // the rest follows with the next heartbeats
    if (runtime_.is_starting && has_serving_peer()) {
        for (Address const grain : placement_.next_hosted(handover_cursor_, batch_size)) {
            post_to_route(
                grain, [](Route& route) { route.request_migration(PlacementReason::rebalance); });
        }
    }
}

// -- Draining and leaving

void ClusterMember::request_end()
{
    if (!is_ending_.exchange(true)) {
        note_stop_request(runtime_);
        // A node that has lost its supervisor must not keep serving without it.
        network_.net().after(runtime_.has_root_failed() ? 0 : options_.cluster.drain_delay.millis(),
                             [this] { runtime_.request_end(); });
    }
}

void ClusterMember::begin_draining()
{
    platform::notify_service_manager("STOPPING=1");
    is_ending_ = true;
    placement_.is_draining = true;
    peers_.begin_draining();
    std::ranges::for_each(extensions_, &MemberExtension::on_draining);
    network_.net().after(0, [this] {
        membership_->begin_draining();
        drain_.start();
    });
}

bool ClusterMember::has_drained() const
{
    return std::ranges::all_of(extensions_, &MemberExtension::may_leave) && drain_.is_complete() &&
           !peers_.has_hosted_children() && sessions_.may_leave();
}

// A message passes from its route to a peer, so the routes are checked first.
bool ClusterMember::has_undelivered_messages()
{
    bool has_any = placement_.undelivered.count() != 0;
    peers_.directory().for_each([&](PeerDirectory::Entry const& entry) {
        has_any =
            has_any || (!is_client_id(entry.node) && entry.handle.peer->has_undelivered_messages());
    });
    return has_any;
}

void ClusterMember::begin_leaving()
{
    network_.net().after(0, [this] { membership_->begin_leaving(); });
}

void ClusterMember::disconnect()
{
    network_.net().stop();
    lease_.revoke();
}

// -- Queries and watchers

String ClusterMember::name()
{
    LockGuard const guard(lock_);
    return own_name_;
}

std::string ClusterMember::describe(NodeId node)
{
    auto const membership = placement_.membership();
    Member const* const member = membership->find(node);
    return member != nullptr ? fmt::format("node '{}'", member->name.view()) : "a node";
}

// Without a holder of the lease, only hibernating grains are left, and these are lost already.
bool ClusterMember::has_grains()
{
    return lease_.holder() != 0 && placement_.hosted.total() != 0;
}

std::string ClusterMember::readiness_problem()
{
    if (is_ending_) {
        return "draining";
    }
    if (!lease_.is_held()) {
        return is_member()
                   ? "cannot reach a majority of the members, or the store grace period is over"
                   : "not a member";
    }
    if (is_listed_as_starting() && !runtime_.should_inject(bugs::is_ready_while_starting)) {
        return "starting";
    }
    // If no node reaches the store, a load balancer has no better node to choose.
    if (membership_->is_cut_off_from_store()) {
        return "cannot reach the store, but other nodes can";
    }
    auto const has_room = [this, reach = placement_.chooser.reach()](Member const& member) {
        return member.is_serving() && member.id != member_id() && !reach->is_unfit(member.id);
    };
    if (placement_.host.memory_guard.is_full() &&
        std::ranges::any_of(placement_.membership()->members, has_room)) {
        return "is out of memory, but other nodes are not";
    }
    std::string const problem = reach_.readiness_problem();
    return problem.empty() ? runtime_.get<ActivationTrials>().readiness_problem(placement_)
                           : problem;
}

void ClusterMember::add_watcher(ActorRef<ClusterEvent> const& actor)
{
    runtime_.begin_pending();
    network_.net().after(0, [this, actor] {
        watchers_->add(actor, *placement_.membership());
        runtime_.end_pending();
    });
}

void ClusterMember::remove_watcher(ActorRef<ClusterEvent> const& actor)
{
    network_.net().after(0, [this, actor] { watchers_->remove(actor); });
}

// -- The events of the membership

// The peers are updated before the placement, because routes send to a member as soon as they see
// it.
void ClusterMember::on_view_changed(ViewChange const& change)
{
    log_view(change);
    if (std::ranges::count(change.changed_members(), Member::dead, &Member::status) != 0) {
        note_lost_node();
    }
    update_peers(change);
    placement_.set_membership(change.after);
    notify_service_manager_if_ready();
    hand_over_if_starting();
    placement_.carry_out(change.after.settings.request);
    if (change.after.is_active(change.self) && change.after.find(change.self)->is_draining) {
        request_end();
    }
}

// The store refuses a claiming write after ten seconds, and the rest is for wrong clocks.
void ClusterMember::note_lost_node()
{
    note_process_loss(runtime_);
    placement_.fences_until = milliseconds(runtime_.elapsed_milliseconds()) + minutes(1);
}

// Reports the changes of the membership in the log and the metrics.
void ClusterMember::log_view(ViewChange const& change)
{
    if (Member const* const self = change.after.find(change.self)) {
        LockGuard const guard(lock_);
        own_name_ = self->name;
    }
    // In a simulation, routine lines would only bury the program's own output.
    LogLevel const routine_level = network_.is_simulated() ? LogLevel::debug : LogLevel::info;
    for (Member const& member : change.changed_members()) {
        log_member(runtime_, routine_level, member, change);
    }
    runtime_.get<ClusterMetrics>().view_version.set(static_cast<double>(change.after.view));
    for (std::string_view const status : {"joining", "starting", "active", "draining"}) {
        auto const count = std::ranges::count(change.after.members, status, &Member::status_text);
        runtime_.get<ClusterMetrics>().members.set(static_cast<double>(count), status);
    }
}

// The first refusal is not logged, because it ends the program with the same text.
void ClusterMember::on_join_refused(std::string const& why)
{
    LockGuard const guard(lock_);
    if (std::exchange(refusal_, why) != why && !own_name_.is_empty()) {
        runtime_.log().write(LogLevel::error, fmt::format("cluster: cannot rejoin: {}", why));
    }
}

void ClusterMember::update_peers(ViewChange const& change)
{
    auto const& [before, after, self] = change;
    bool const is_new_member = peers_.self() != self;
    if (is_new_member) {
        peers_.begin_as(self);
        // Resuming the idle grains, so that each notices the loss, would take five times their
        // memory.
        forget_grains_if(placement_.host, [](NameRecord const& name) {
            auto const* const activation = name.state_as<GrainActivation>();
            if (activation != nullptr) {
                wake(activation->cell());
            }
            return activation == nullptr;
        });
    }
    for (Member const& member : before.members) {
        // A joining node that the store has forgotten may apply again with the same id.
        bool const is_forgotten = is_new_member && after.find(member.id) == nullptr;
        if (member.is_live() && !after.is_live(member.id) && member.id != self && !is_forgotten) {
            peers_.lost(member.id);
        }
    }
    bool const has_own_status_changed =
        is_new_member || before.is_active(self) != after.is_active(self);
    for (Member const& member : after.members) {
        Member const* const known = before.find(member.id);
        bool const is_news =
            has_own_status_changed || known == nullptr || known->status != member.status;
        if (member.is_live() && member.id != self && is_news) {
            // Two nodes are certain to know each other only when both are active.
            bool const may_dial = after.is_active(self) && member.status == Member::active;
            peers_.joined(member.id, may_dial ? member.address.to_std() : "");
        }
    }
}

void ClusterMember::on_heartbeats(Heartbeats const& heartbeats)
{
    placement_.chooser.set_loads(heartbeats.loads());
    placement_.overdue.assign(heartbeats.overdue());
    reach_.on_reports(heartbeats);
    runtime_.get<ActivationTrials>().advance(placement_);
    notify_service_manager_if_ready();
    hand_over_if_starting();
}

NodeReport ClusterMember::report()
{
    NodeReport report;
    std::string const problem = runtime_.get<ActivationTrials>().problem();
    if (!problem.empty()) {
        report.warnings.push(String(problem + ". Its log gives the cause"));
    }
    for (HealthProblem const& one : health_problems(placement_.host)) {
        if (!one.reason.empty()) {
            report.warnings.push(String(one.text));
        }
    }
    report.reach = reach_.report(!problem.empty() || placement_.host.memory_guard.is_full());
    report.disconnected = peers_.disconnected();
    for (auto const& [type, count] : placement_.hosted.counts()) {
        report.grains.push({String(type), count});
    }
    for (std::string const& warning : runtime_.get<CertificateMonitor>().warnings()) {
        report.warnings.push(String(warning));
    }
    Duration const now = milliseconds(runtime_.elapsed_milliseconds());
    for (std::string const& warning :
         {runtime_.clock().warning(), runtime_.handler_ages.blocked_warning(now)}) {
        if (!warning.empty()) {
            report.warnings.push(String(warning));
        }
    }
    return report;
}

} // namespace janus::detail
