#include "node/cluster_member.hpp"

#include <fmt/format.h>

#include "peer/peer.hpp"
#include "platform/platform.hpp"
#include "seams/machine.hpp"
#include "transport/tcp_net.hpp"
#include "transport/tls_net.hpp"

namespace janus::detail {

namespace {

// Returns the detected and the declared capabilities. A declared capability is refused only if the
// platform can tell for certain that it is missing.
std::set<std::string> verified_offers(List<String> const& said)
{
    auto const found = platform::found_capabilities();
    std::set<std::string> offers = found.value_or(std::set<std::string>{});
    for (String const& offer : said) {
        if (offers.insert(offer.to_std()).second && found && (offer == "ssd" || offer == "gpu")) {
            throw ClusterError(
                fmt::format("this machine has no {}\nRemove it from --offers.", offer.view()));
        }
    }
    return offers;
}

} // namespace

ClusterMember::ClusterMember(Options const& options, Net* net, Clock& clock, GrainHost& host)
    : options_(options), runtime_(host.runtime()), clock_(clock),
      tcp_(net == nullptr ? open_tcp_net(PeerKind::nodes) : nullptr),
      tls_(net != nullptr || options.cluster.tls.empty()
               ? nullptr
               : open_tls_net(*tcp_, {options.cluster.tls, options.cluster.name,
                                      [this](auto line) {
                                          peers_.rejections().add(Rejected::unauthenticated, line);
                                      }})),
      net_(tls_   ? *tls_
           : tcp_ ? *tcp_
                  : *net),
      lease_(clock), peers_(runtime_, net_, options.cluster.name), placement_(host, peers_, lease_),
      balancer_(placement_)
{}

ClusterMember::~ClusterMember() = default;

Member ClusterMember::describe_self()
{
    ClusterOptions const& given = options_.cluster;
    bool const is_on_one_machine = options_.store.find("://") == std::string::npos;
    std::string const bound = peers_.listen(!given.listen.empty() ? given.listen
                                            : is_on_one_machine   ? "127.0.0.1:0"
                                                                  : "[::]:7470");
    Member self;
    self.name = String(given.node.empty() ? host_name() : given.node);
    self.zone = String(given.zone);
    self.address = String(bound);
    std::set<std::string> offers;
    if (tcp_ != nullptr) {
        if (!is_loopback(bound) && tls_ == nullptr && !given.insecure) {
            throw ClusterError(fmt::format(
                "anyone who can reach {} could act as a node\n"
                "Use --tls FOLDER (see `janusc cert`), --listen 127.0.0.1:0 for a single "
                "machine, or --insecure.",
                bound));
        }
        std::string const network = platform::network_identity();
        self.socket = String(network.empty() ? "" : network + ' ' + bound);
        self.address = String(given.advertise.empty() ? reachable_address(bound) : given.advertise);
        offers = verified_offers(given.offers);
    }
    for (GrainType const* const type : placement_.host.types()) {
        // A simulated node offers every capability unless its options list some.
        if (std::ranges::all_of(type->capabilities, [&](std::string_view capability) {
                return tcp_ != nullptr
                           ? offers.contains(std::string(capability))
                           : given.offers.is_empty() || given.offers.contains(String(capability));
            })) {
            self.types.push({String(type->name), type->revision});
        }
    }
    return self;
}

void ClusterMember::start()
{
    ClusterOptions const& given = options_.cluster;
    RecoveringStore& store = placement_.host.shared_store();
    membership_.reset(
        new Membership({describe_self(), given.node.empty(), given.store_grace_period.millis()},
                       store, peers_, clock_, lease_, *this));
    net_.after(0, [this] {
        membership_->start();
        balancer_.start();
    });
}

void ClusterMember::wait_until_joined()
{
    while (!runtime_.block_until([this] { return lease_.is_held(); },
                                 runtime_.elapsed_milliseconds() + 2)) {
        if (is_ending_ && !placement_.membership()->is_active(lease_.holder())) {
            throw ClusterError("the node was stopped before it had joined the cluster");
        }
        LockGuard const guard(lock_);
        if (!refusal_.empty()) {
            throw ClusterError(
                fmt::format("cannot join the cluster '{}': {}", peers_.cluster(), refusal_));
        }
    }
    platform::notify_service_manager("READY=1");
}

void ClusterMember::cannot_join(std::string const& why)
{
    LockGuard const guard(lock_);
    if (std::exchange(refusal_, why) != why && !name_.is_empty()) {
        runtime_.log().write(LogLevel::error, fmt::format("cluster: cannot rejoin: {}", why));
    }
}

void ClusterMember::request_end()
{
    if (!is_ending_.exchange(true)) {
        net_.after(options_.cluster.drain_delay.millis(), [this] { runtime_.request_end(); });
    }
}

void ClusterMember::begin_draining()
{
    platform::notify_service_manager("STOPPING=1");
    is_ending_ = true;
    placement_.is_draining = true;
    net_.after(0, [this] {
        membership_->begin_draining();
        balancer_.drain([this](bool is_empty) { has_drained_ = is_empty; });
    });
}

void ClusterMember::begin_leaving()
{
    net_.after(0, [this] { membership_->leave(); });
}

void ClusterMember::disconnect()
{
    net_.stop();
    lease_.revoke();
}

String ClusterMember::name()
{
    LockGuard const guard(lock_);
    return name_;
}

std::string ClusterMember::describe(NodeId node)
{
    auto const membership = placement_.membership();
    Member const* const member = membership->find(node);
    return member != nullptr ? fmt::format("node '{}'", member->name.view()) : "a node";
}

bool ClusterMember::can_accept(Address actor, bool is_strict) noexcept
{
    return static_cast<Peer*>(actor.cell->body)->can_accept(actor, is_strict);
}

void ClusterMember::request_abandoned(Cell& peer) noexcept
{
    post_to_peer(peer, [](Peer& remote) { remote.mark_abandoned_calls(); });
}

std::string ClusterMember::readiness_problem()
{
    return is_ending_         ? "draining"
           : lease_.is_held() ? ""
           : is_member()
               ? "cannot reach a majority of the members, or the store grace period is over"
               : "not a member";
}

// The peers are updated before the placement, because routes send to a member as soon as they see
// it.
void ClusterMember::on_membership_changed(MembershipView const& membership, NodeId self)
{
    bool const is_new_member = peers_.self() != self;
    if (is_new_member) {
        peers_.begin_as(self);
        placement_.host.wake_all();
    }
    auto const before = placement_.membership();
    for (Member const& member : before->members) {
        // A joining node that the store has forgotten may apply again with the same id.
        bool const is_forgotten = is_new_member && membership.find(member.id) == nullptr;
        if (member.is_live() && !membership.is_live(member.id) && member.id != self &&
            !is_forgotten) {
            peers_.lost(member.id);
        }
    }
    for (Member const& member : membership.members) {
        if (member.id == self) {
            LockGuard const guard(lock_);
            name_ = member.name;
        } else if (member.is_live()) {
            // Two nodes are certain to know each other only when both are active.
            bool const may_dial = membership.is_active(self) && member.status == Member::active;
            peers_.joined(member.id, may_dial ? member.address.to_std() : "");
        }
    }
    placement_.set_membership(membership);
    for (Member const& member : membership.members) {
        Member const* const known = before->find(member.id);
        if (known != nullptr ? known->status_text() != member.status_text() : member.is_live()) {
            announce(member, known == nullptr);
            notify_watchers_of(member, before->is_active(member.id));
        }
    }
    balancer_.handle_command(membership.settings);
    if (membership.is_active(self) && membership.find(self)->is_draining) {
        request_end();
    }
    runtime_.metrics.view_version.set(static_cast<double>(membership.view));
    for (std::string_view const status : {"joining", "active", "draining"}) {
        auto const count = std::ranges::count(membership.members, status, &Member::status_text);
        runtime_.metrics.members.set(static_cast<double>(count), status);
    }
}

// Logs a member's new status. A member that is seen for the first time is reported as "listed" and
// not as "up", because it may have died long ago.
void ClusterMember::announce(Member const& member, bool is_first_sight)
{
    std::string const who = fmt::format(
        "cluster: {} '{}'", member.id == peers_.self() ? "this node" : "node", member.name.view());
    // In a simulation, routine lines would only bury the program's own output.
    LogLevel const usual = tcp_ != nullptr ? LogLevel::info : LogLevel::debug;
    if (member.status == Member::dead) {
        runtime_.metrics.evictions.increment(member.reason.view());
        runtime_.log().write(LogLevel::warning,
                             fmt::format("{} is declared dead by {}", who, member.reason.view()));
    } else if (member.status == Member::left) {
        runtime_.log().write(usual,
                             who + (member.has_failed_to_join() ? " could not join" : " has left"));
    } else if (member.status == Member::active) {
        std::string const there =
            (is_first_sight ? " is listed at " : " is up at ") + member.address.to_std();
        runtime_.log().write(usual, who + (member.is_draining ? " is draining" : there));
    }
}

void ClusterMember::add_watcher(ActorRef<ClusterEvent> const& actor)
{
    runtime_.begin_pending();
    net_.after(0, [this, actor] {
        std::erase_if(watchers_, [&](auto const& one) { return one == actor || !one.is_alive(); });
        watchers_.push_back(actor);
        auto const membership = placement_.membership();
        for (Member const& member : membership->members) {
            if (member.status == Member::active) {
                actor.tell(ClusterEvent::Up{member.name});
            }
        }
        runtime_.end_pending();
    });
}

void ClusterMember::notify_watchers_of(Member const& member, bool was_active)
{
    std::erase_if(watchers_, [](auto const& one) { return !one.is_alive(); });
    for (ActorRef<ClusterEvent> const& watcher : watchers_) {
        if (member.status == Member::active && !was_active) {
            watcher.tell(ClusterEvent::Up{member.name});
        }
        if (member.status == Member::active && member.is_draining) {
            watcher.tell(ClusterEvent::Draining{member.name});
        } else if (was_active && member.id == peers_.self()) {
            watcher.tell(ClusterEvent::Cut{});
        } else if (was_active) {
            watcher.tell(ClusterEvent::Down{member.name, member.reason});
        }
    }
}

void ClusterMember::loads_changed(std::map<NodeId, std::int64_t> loads)
{
    placement_.set_loads(std::move(loads));
}

NodeReport ClusterMember::report()
{
    NodeReport report;
    for (auto const& [type, count] : placement_.counts()) {
        report.grains.push({String(type), count});
    }
    return report;
}

} // namespace janus::detail
