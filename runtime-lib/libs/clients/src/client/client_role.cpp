// A process under `--connect`. It keeps links to as many nodes as it can reach, and sends the
// messages for each grain through one of them. docs/internals/clients.md describes the protocol.

#include "client/client_role.hpp"

#include <algorithm>
#include <atomic>
#include <functional>
#include <list>
#include <map>
#include <optional>
#include <string>
#include <utility>
#include <vector>

#include <fmt/format.h>

#include <janus/client.hpp>
#include <janus/cluster.hpp>
#include <janus/mailbox.hpp>
#include <janus/options.hpp>
#include <janus/reply.hpp>

#include "activation/grain_activation.hpp"
#include "activation/grain_host.hpp"
#include "activation/grain_route.hpp"
#include "activation/row_reading.hpp"
#include "actor/cold_state.hpp"
#include "actor/lifecycle.hpp"
#include "client/client_frames.hpp"
#include "client/node_connection.hpp"
#include "message/effect_buffer.hpp"
#include "node/node.hpp"
#include "peer/client_peers.hpp"
#include "peer/cluster_thresholds.hpp"
#include "peer/peer.hpp"
#include "peer/peer_context.hpp"
#include "peer/peers.hpp"
#include "placement/lookup.hpp"
#include "placement/placement.hpp"
#include "placement/route_context.hpp"
#include "roles/cluster_module.hpp"
#include "roles/cluster_network.hpp"
#include "roles/member_extension.hpp"

namespace janus::detail {

namespace {

// -- the links to the nodes

/// A client's link to one node. Once it is lost, a new link to that node takes its place.
struct GatewayLink {
    GatewayLink(NodeId its_node, PeerHandle its_peer) : node(its_node), peer(its_peer) {}

    bool is_lost() const noexcept { return is_node_lost({peer.cell}); }

    bool is_connected() const noexcept { return peer.peer->link().is_connected(); }

    /// Returns whether messages for grains should be sent through this link.
    bool is_usable() const noexcept { return is_serving && !is_draining && is_connected(); }

    NodeId const node;
    PeerHandle const peer;
    // These three are from the node's last StatusFrame.
    std::atomic<bool> is_serving{false};
    std::atomic<bool> is_draining{false};
    std::atomic<bool> accepts_find{false};
    WorkCounter routes;       ///< The routes that send through this link.
    WorkCounter locates;      ///< The LocateFrames without a reply.
    bool is_released = false; ///< A ReleaseFrame has been sent. Only the Connector uses it.
};

bool is_usable_entry(std::pair<NodeId const, std::shared_ptr<GatewayLink>> const& entry)
{
    return entry.second->is_usable();
}

// Gateways holds a client's links to the nodes, and opens the routes that send through them. The
// Connector adds and removes the links. It is thread-safe.
class Gateways final : public GrainRoutes {
public:
    using LinkPointer = std::shared_ptr<GatewayLink>;

    explicit Gateways(Peers& its_peers) : peers(its_peers) {}

    std::unique_ptr<GrainRoute> open(GrainActivation& grain) override;
    std::uint64_t membership_version() override { return 0; }
    ScanShare share_of_scan(GrainType const&) override { return {}; }
    bool holds_lease() const override { return false; }
    OwnerKind kind_of_owner(std::uint64_t) override { return OwnerKind::live_member; }

    /// Returns the link to the node, or null.
    LinkPointer find(NodeId node) const
    {
        LockGuard const guard(lock_);
        auto const found = links_.find(node);
        return found != links_.end() ? found->second : nullptr;
    }

    bool has_usable_link_to(NodeId node) const
    {
        LinkPointer const link = find(node);
        return link != nullptr && link->is_usable();
    }

    bool has_usable_link() const
    {
        LockGuard const guard(lock_);
        return std::ranges::any_of(links_, &is_usable_entry);
    }

    /// Returns the link to `preferred` if it is usable, else the next usable link, else null.
    LinkPointer choose(NodeId preferred)
    {
        LockGuard const guard(lock_);
        auto found = links_.find(preferred);
        if (found != links_.end() && is_usable_entry(*found)) {
            return found->second;
        }
        found = std::find_if(links_.upper_bound(last_chosen_), links_.end(), &is_usable_entry);
        if (found == links_.end()) {
            found = std::ranges::find_if(links_, &is_usable_entry);
        }
        if (found == links_.end()) {
            return nullptr;
        }
        last_chosen_ = found->first;
        return found->second;
    }

    std::vector<LinkPointer> all() const
    {
        LockGuard const guard(lock_);
        std::vector<LinkPointer> links;
        for (auto const& [node, link] : links_) {
            links.push_back(link);
        }
        return links;
    }

    /// Starts a link to the node, or changes the address that its link dials. If `connection` is
    /// not null, it leads to that node, and the link takes over its stream.
    void dial(NodeId node, std::string const& address, NodeConnection* connection = nullptr)
    {
        LockGuard const guard(lock_);
        LinkPointer& link = links_[node];
        if (link == nullptr) {
            peers.directory().forget_if_lost(node);
            link = std::make_shared<GatewayLink>(node, peers.directory().of(node).handle);
        }
        LinkConnection given{nullptr, peers.new_number()};
        if (connection != nullptr) {
            given.stream =
                connection->release(std::bind_front(&post_bytes, link->peer, given.number));
        }
        link->peer.peer->expect_joined();
        link->peer.post([address, moved = std::move(given)](Peer& peer) mutable {
            if (moved.stream != nullptr) {
                peer.link().adopt(std::move(moved));
            }
            peer.joined(address);
        });
    }

    void remove(NodeId node)
    {
        LockGuard const guard(lock_);
        links_.erase(node);
    }

    /// Returns the last status that a serving node has sent.
    StatusFrame status() const
    {
        LockGuard const guard(lock_);
        return status_;
    }

    // A node without a lease may be cut off from the others, so its list of members is ignored.
    void on_status(NodeId sender, StatusFrame status)
    {
        LockGuard const guard(lock_);
        if (auto const link = links_.find(sender); link != links_.end()) {
            link->second->is_draining = status.is_draining;
            link->second->accepts_find = status.accepts_find;
            link->second->is_serving = status.is_serving;
        }
        if (status.is_serving) {
            status_ = std::move(status);
        }
    }

    Peers& peers;

private:
    mutable Lock lock_;
    std::map<NodeId, LinkPointer> links_;
    NodeId last_chosen_ = 0;
    StatusFrame status_;
};

/// Lets the code of a client ask its nodes whether a grain exists.
class GatewayPresence final : public RemotePresence {
public:
    /// Registers its frame, so it must be constructed before the client connects.
    explicit GatewayPresence(Gateways& gateways) : gateways_(gateways)
    {
        gateways.peers.frames().add<FoundFrame>(
            [](Peer& peer, FoundFrame frame) { peer.calls().frames().on_reply(frame); });
    }

    void find_presence(GrainType const& type, std::string key, PresenceFound done) override
    {
        Gateways::LinkPointer const link = gateways_.choose(0);
        if (link == nullptr || !link->accepts_find) {
            return done(link == nullptr ? GrainPresence::unknown : GrainPresence::possible);
        }
        auto const on_reply = [done](Result<FoundFrame> reply) {
            done(reply.is_ok() ? static_cast<GrainPresence>(reply->presence)
                               : GrainPresence::unknown);
        };
        gateways_.peers.call<FoundFrame>(link->node,
                                         FindFrame{String(type.name), Bytes(std::string_view(key))},
                                         default_ask_timeout, on_reply);
    }

private:
    Gateways& gateways_;
};

// -- the route of each grain

// A grain that is in use is located this often. After a migration, its messages take an extra hop
// for at most this long.
constexpr Duration locate_interval = seconds(2);

// Each LocateFrame counts towards the node's limit on open requests, most of which is for asks.
constexpr std::size_t max_open_locates = max_client_requests / 4;
constexpr Duration locate_retry_delay = milliseconds(100);

// ClientRoute forwards a client's messages for one grain to a node. Any node will do, but the route
// changes to the grain's host as soon as it can, to save a hop. It changes nodes only after the
// former node has confirmed that all earlier messages are in the host's mailbox, so that no message
// overtakes another. The nodes never wait for it. Use it only in the grain's turns.
class ClientRoute final : public GrainRoute {
public:
    ClientRoute(Gateways& gateways, GrainActivation& grain)
        : gateways_(gateways), grain_(grain), locate_timer_(grain.cell()), idle_timer_(grain.cell())
    {}

    // The Connector wakes every grain's cell when a link changes.
    Place locate(bool is_wanted) override
    {
        refuse_commands(is_wanted);
        // This is read once, so that a message that arrives later does not wait for a link that was
        // never chosen.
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

    bool try_release_cell() override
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

    void on_control(GrainControl const& control) override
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

    void ended(ExitReason const&) override { report_unsupported(); }
    bool try_give_up_row(bool) override { return false; }
    bool expects_messages() const override { return false; }
    bool is_settled() const override { return !via_ || via_->is_confirmed(); }
    bool is_lost() const override { return false; }
    void accept_transferred(OwnedEnvelope) override {}

    /// Replies with the grain's host, or with 0 if it cannot have one.
    void find_host(Reply<NodeId> reply) { host_queries_.push_back(std::move(reply)); }

    // -- These are never called, because the grain is never active here.
    void resume(std::unique_ptr<HibernatingRoute>) override { never_active(); }
    void resume(std::unique_ptr<CachedLocation>) override { never_active(); }
    bool has_row() const override { never_active(); }
    void forget_row() override { never_active(); }
    void load(StoreRead, Store::Loaded) override { never_active(); }
    Permit permit() override { never_active(); }
    bool try_begin_migration() override { never_active(); }
    Option<String> destination() const override { never_active(); }
    bool is_migrating() const override { never_active(); }
    bool prepare_hibernation() override { never_active(); }
    std::unique_ptr<HibernatingRoute> hibernate() override { never_active(); }
    RecentReceivers& receivers() override { never_active(); }
    std::unique_ptr<TransferredState>& transferred_state() override { never_active(); }

private:
    // The link through which the messages go.
    struct Via {
        explicit Via(Gateways::LinkPointer chosen) : link(std::move(chosen)), use(link->routes) {}

        bool is_confirmed() const noexcept { return !has_sent && !locating; }

        Gateways::LinkPointer const link;
        WorkCounter::Token const use;
        bool has_sent = false;                      // since the last LocateFrame
        std::optional<WorkCounter::Token> locating; // set until that frame has its reply
        std::uint64_t locate_number = 0;
        bool only_confirms = false; // see LocateFrame
    };

    [[noreturn]] static void never_active()
    {
        assertion_failed("a client activates no grain", __FILE__, __LINE__);
    }

    bool is_needed() const { return has_message(grain_.cell()) || !host_queries_.empty(); }

    // Returns whether messages may be sent through `via_` now. A new link is checked again after it
    // has been counted as used, because the Connector may have released it in between.
    bool try_choose_link(bool needs_link)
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

    bool should_change_link() const
    {
        return !via_->link->is_usable() ||
               (host_ != via_->link->node && gateways_.has_usable_link_to(host_));
    }

    void confirm_when_due()
    {
        bool const is_due = locate_timer_.take_fired() || host_ == 0;
        if (!host_queries_.empty() || (via_->has_sent && is_due)) {
            send_locate();
        } else if (via_->has_sent) {
            locate_timer_.start(locate_interval);
        }
    }

    void send_locate()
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
            LocateFrame const frame{peer.context().references.name_of(grain), number,
                                    only_confirms};
            peer.send_frame(grain, to_frame(frame));
        });
    }

    Address address_on_link() const
    {
        Address there = address_of(grain_.cell());
        there.cell = via_->link->peer.cell;
        return there;
    }

    void refuse_commands(bool is_activation_wanted)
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

    void report_unsupported() const
    {
        grain_.host().report_once(
            LogLevel::error,
            fmt::format("a client can only send to a grain of the type {} and ask it; it cannot "
                        "monitor, link to, supervise, activate, deactivate, stop or kill it",
                        shown_name(grain_.type().name)));
    }

    Gateways& gateways_;
    GrainActivation& grain_;
    std::optional<Via> via_;
    NodeId host_ = 0; // the host that a node has last named, or 0
    std::vector<Reply<NodeId>> host_queries_;
    PeerTimer locate_timer_;
    PeerTimer idle_timer_;
    bool was_used_ = false; // since `idle_timer_` was started
};

std::unique_ptr<GrainRoute> Gateways::open(GrainActivation& grain)
{
    return std::make_unique<ClientRoute>(*this, grain);
}

// -- finding nodes, and replacing lost links

// This is how late a drain learns that the last route has left its node.
constexpr Duration connector_tick = milliseconds(50);

// An address is asked again after this time, or after the longer one while other nodes serve.
constexpr Duration urgent_seed_delay = milliseconds(200);
constexpr Duration routine_seed_delay = seconds(2);

// A single refusal may be a connection that a node or a proxy has closed while it was stopping.
constexpr int min_refusals = 3;

void send_release(GatewayLink const& link, ReleaseFrame frame)
{
    link.peer.post([frame](Peer& peer) { peer.send_frame(BulkLane::features, to_frame(frame)); });
}

// Connector keeps a client linked to as many nodes as it can reach. It asks the given addresses
// which nodes are there, learns of all other members from those nodes, and replaces the links that
// are lost. It runs on the network thread, but any thread may call its public functions.
class Connector {
public:
    Connector(Gateways& gateways, GrainHost& host, List<String> const& addresses)
        : gateways_(gateways), peers_(gateways.peers), host_(host)
    {
        for (String const& address : addresses) {
            Seed& seed = seeds_.emplace_back(Seed{address.to_std()});
            seed.task = keep_linked(seed);
        }
        peers_.on_client_link_event = [this](Peer&) { note_change(); };
        peers_.frames().add<StatusFrame>([this](Peer& peer, StatusFrame status) {
            gateways_.on_status(peer.context().node, std::move(status));
            note_change();
        });
    }

    Connector(Connector const&) = delete;
    Connector& operator=(Connector const&) = delete;

    void start()
    {
        peers_.net().after(0, [this] { tick(); });
    }

    /// Asks all nodes to end their links, and opens no further ones.
    void close()
    {
        is_closing_ = true;
        for (Gateways::LinkPointer const& link : gateways_.all()) {
            send_release(*link, {.closes = true});
        }
    }

    /// Returns whether no node is connected any more after `close`.
    bool is_closed() const
    {
        return std::ranges::none_of(gateways_.all(), &GatewayLink::is_connected);
    }

    /// Returns whether the nodes at all given addresses keep refusing this client.
    bool is_refused() const
    {
        LockGuard const guard(lock_);
        return std::ranges::all_of(seeds_,
                                   [](Seed const& seed) { return seed.refusals >= min_refusals; });
    }

    /// Returns a line for each given address, with the reason why it has led to no node.
    std::string failures() const
    {
        LockGuard const guard(lock_);
        std::string lines;
        for (Seed const& seed : seeds_) {
            lines += fmt::format("\n  {}: {}", seed.address,
                                 seed.failure.empty() ? "the node does not respond" : seed.failure);
        }
        return lines;
    }

private:
    // One of the given addresses. `lock_` guards `failure` and `refusals`.
    struct Seed {
        std::string const address;
        NodeId node = 0; // the node that has last responded there
        std::string failure{};
        int refusals = 0; // in a row
        std::optional<PolledTask<>> task{};
    };

    PolledTask<> keep_linked(Seed& seed)
    {
        for (;;) {
            co_await until([&] { return !gateways_.has_usable_link_to(seed.node); });
            auto asking = ask_for_node(seed);
            co_await asking;
            Duration const asked_at = now();
            co_await until([&] {
                return now() - asked_at >=
                       (gateways_.has_usable_link() ? routine_seed_delay : urgent_seed_delay);
            });
        }
    }

    // The link to the node continues on the same connection, because the node's own address may be
    // unreachable from here, and a load balancer may lead the next connection to another node.
    PolledTask<> ask_for_node(Seed& seed)
    {
        // The update is deferred, because a stream may deliver bytes while the task is running.
        NodeConnection connection(peers_.net(),
                                  [this] { peers_.net().after(0, [this] { update(); }); });
        Hello const hello{.cluster = String(peers_.cluster()), .node = peers_.self()};
        auto opening = connection.open(seed.address, hello);
        std::variant<Hello, ConnectFailure> const outcome = co_await opening;
        if (auto const* const failure = std::get_if<ConnectFailure>(&outcome)) {
            seed.node = 0;
            record_failure(seed, *failure);
            co_return;
        }
        seed.node = std::get<Hello>(outcome).node;
        record_failure(seed, {"the node is starting, draining, or cut off from its cluster"});
        if (auto const link = gateways_.find(seed.node); link == nullptr || !link->is_connected()) {
            gateways_.dial(seed.node, seed.address, &connection);
        }
    }

    // A refusal at the start is not logged, because the program then ends with the same text.
    void record_failure(Seed& seed, ConnectFailure const& failure)
    {
        LockGuard const guard(lock_);
        seed.refusals = failure.is_refusal ? seed.refusals + 1 : 0;
        seed.failure = failure.reason;
        if (seed.refusals >= min_refusals && last_usable_) {
            host_.report_once(LogLevel::warning,
                              fmt::format("client: {}: {}", seed.address, failure.reason));
        }
    }

    void note_change()
    {
        if (!has_changed_.exchange(true)) {
            peers_.net().after(0, [this] { update(); });
        }
    }

    void tick()
    {
        update();
        peers_.net().after(connector_tick.millis(), [this] { tick(); });
    }

    void update()
    {
        if (is_closing_) {
            return;
        }
        if (has_changed_.exchange(false)) {
            host_.wake_all();
        }
        StatusFrame const status = gateways_.status();
        for (Gateways::LinkPointer const& link : gateways_.all()) {
            update_link(*link, status);
        }
        for (ListedNode const& node : status.nodes) {
            if (!node.is_draining && gateways_.find(node.id) == nullptr) {
                gateways_.dial(node.id, node.address.to_std());
            }
        }
        for (Seed& seed : seeds_) {
            seed.task->poll();
        }
        log_reachability();
    }

    void update_link(GatewayLink& link, StatusFrame const& status)
    {
        if (link.is_lost()) {
            if (link.is_serving && !link.is_draining) {
                host_.runtime().log().write(
                    LogLevel::warning, fmt::format("client: the link to {} is lost; asks that were "
                                                   "sent through it fail with NodeLost",
                                                   host_.runtime().nodes->describe(link.node)));
            }
            return gateways_.remove(link.node);
        }
        bool const is_known = seed_of(link.node) != nullptr ||
                              std::ranges::count(status.nodes, link.node, &ListedNode::id) != 0;
        // A node that has been declared dead may still run, but it will never forward what waits
        // there.
        bool const is_dead = link.routes.count() != 0 && status.dead.contains(link.node);
        if (is_dead || (!is_known && !link.is_connected())) {
            link.peer.post([](Peer& peer) { peer.lost(); });
        } else if (link.is_draining && link.routes.count() == 0 &&
                   !std::exchange(link.is_released, true)) {
            send_release(link, {});
        }
    }

    void log_reachability()
    {
        constexpr Duration min_outage = seconds(2); // a failover takes less
        Log& log = host_.runtime().log();
        if (gateways_.has_usable_link()) {
            last_usable_ = now();
            if (std::exchange(has_reported_outage_, false)) {
                log.write(LogLevel::info, "client: a node can be reached again");
            }
        } else if (last_usable_ && now() - *last_usable_ >= min_outage &&
                   !std::exchange(has_reported_outage_, true)) {
            log.write(LogLevel::warning,
                      "client: no node can be reached, so messages wait and asks may time out" +
                          failures());
        }
    }

    Seed const* seed_of(NodeId node) const
    {
        auto const found = std::ranges::find(seeds_, node, &Seed::node);
        return found != seeds_.end() ? &*found : nullptr;
    }

    Duration now() const { return milliseconds(host_.runtime().elapsed_milliseconds()); }

    Gateways& gateways_;
    Peers& peers_;
    GrainHost& host_;
    mutable Lock lock_;
    std::list<Seed> seeds_;
    std::atomic<bool> has_changed_{false}; // a link has changed since the routes were last woken
    std::atomic<bool> is_closing_{false};
    std::optional<Duration> last_usable_; // empty until the first link has been usable
    bool has_reported_outage_ = false;
};

// -- starting and stopping the client

// ClusterClient combines the parts that a process has only under `--connect`. It outlives the
// runtime. Its members may be called on any thread except the network thread.
class ClusterClient final : public ClientDirectory {
public:
    /// Starts connecting. Uses real TCP if `net` is null. Throws ClusterError.
    ClusterClient(Options const& options, Net* net, GrainHost& host)
        : runtime_(host.runtime()),
          network_(
              options, net,
              [this](auto const& line) { runtime_.log().write(LogLevel::warning, line); },
              &runtime_),
          peers_(runtime_, network_.net(), options.cluster.name),
          connector_(gateways_, host, options.cluster.connect)
    {
        peers_.begin_as(new_client_id(runtime_.random()));
        runtime_.nodes = this;
        host.routes = &gateways_;
        runtime_.slots.emplace<GatewayPresence>(gateways_);
        runtime_.slots.set<RemotePresence>(runtime_.find<GatewayPresence>());
        connector_.start();
    }

    /// Blocks until a node can take messages. Throws ClusterError if all nodes refuse this client,
    /// if none has responded within ten seconds, or if the program is asked to end.
    void wait_until_connected()
    {
        constexpr Duration connect_timeout = seconds(10); // a node that restarts is back by then
        std::int64_t const limit = runtime_.elapsed_milliseconds() + connect_timeout.millis();
        while (!runtime_.block_until([this] { return gateways_.has_usable_link(); },
                                     runtime_.elapsed_milliseconds() + 2)) {
            if (connector_.is_refused() || runtime_.is_ending() ||
                runtime_.elapsed_milliseconds() >= limit) {
                throw ClusterError("cannot connect to a node" + connector_.failures());
            }
        }
    }

    /// Stops the network. Call it before the runtime's threads end.
    void disconnect() { network_.net().stop(); }

    Connector& connector() noexcept { return connector_; }

    /// Returns the name of an active member, or nothing if there is no such member.
    Option<String> name_of(NodeId node) const
    {
        StatusFrame const status = gateways_.status();
        for (ListedNode const& listed : status.nodes) {
            if (listed.id == node) {
                return listed.name;
            }
        }
        return none;
    }

    NodeId home_of(Address actor) noexcept override { return peers_.home_of(actor); }

    std::string describe(NodeId node) override
    {
        Option<String> const name = name_of(node);
        return name.is_some() ? fmt::format("node '{}'", name->view()) : "a node";
    }

    Peers& peers() noexcept override { return peers_; }
    bool is_connected() const override { return gateways_.has_usable_link(); }

    List<String> node_names() const override
    {
        StatusFrame const status = gateways_.status();
        List<String> names;
        for (ListedNode const& node : status.nodes) {
            names.push(node.name);
        }
        return names;
    }

    Task<Option<String>> node_of(Address actor) override
    {
        NodeId node = home_of(actor);
        if (actor.is_grain()) {
            Reply<NodeId> const reply = Reply<NodeId>::create();
            post_call(actor, make_call([reply](Cell& cell) {
                          static_cast<ClientRoute&>(*activation_of(cell).route()).find_host(reply);
                      }));
            auto waiting = reply.wait();
            Result<NodeId> const host = co_await waiting;
            node = host.is_ok() ? *host : 0;
        }
        co_return node == home_of({}) ? Option<String>(cluster::here()) : name_of(node);
    }

private:
    Runtime& runtime_;
    ClusterNetwork network_;
    Peers peers_;
    Gateways gateways_{peers_};
    Connector connector_;
};

class ClientRole final : public NodeModule {
public:
    explicit ClientRole(Node& node)
        : node_(node), runtime_(node.runtime()),
          client_(node.options(), node.seams().net, host_of(runtime_))
    {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::ready) {
            client_.wait_until_connected();
        }
    }

    void stop(NodeStage stage) override
    {
        if (stage != NodeStage::links) {
            return;
        }
        // The runtime is idle once the nodes have acknowledged all messages.
        bool is_idle = false;
        node_.wait_until([&] { return is_idle = runtime_.is_idle(); },
                         std::min(node_.options().shutdown, node_.time_for_stop_step()));
        if (!is_idle) {
            node_.record_lost_work();
            runtime_.log().write(LogLevel::error,
                                 "client: --shutdown is over, and some messages have "
                                 "not reached a node; they are lost");
        }
        client_.connector().close();
        node_.wait_until([&] { return client_.connector().is_closed(); }, last_messages_time);
        client_.disconnect();
    }

private:
    Node& node_;
    Runtime& runtime_;
    ClusterClient client_;
};

} // namespace

std::unique_ptr<NodeModule> make_client_role(Node& node)
{
    if (node.options().ends_on_signals && !node.is_simulated()) {
        node.end_on_signals(); // a client begins to connect at once
    }
    return std::make_unique<ClientRole>(node);
}

} // namespace janus::detail

namespace janus {

namespace {

// -- the constructors of Client

Options client_options(List<String> addresses, std::string tls)
{
    Options options;
    options.cluster.connect = std::move(addresses);
    options.cluster.tls = std::move(tls);
    return options;
}

// Without an address, the system would silently host the grains itself.
Options require_addresses(Options options)
{
    if (options.cluster.connect.is_empty()) {
        throw ClusterError("a client needs the address of a node\n"
                           "Pass --connect HOST:PORT, or set Options::cluster.connect.");
    }
    return options;
}

} // namespace

Client::Client(List<String> addresses, std::string tls)
    : Client(client_options(std::move(addresses), std::move(tls)))
{}

Client::Client(Options options, Seams seams)
    : ActorSystem(require_addresses(std::move(options)), seams)
{}

} // namespace janus
