#include "client/connector.hpp"

#include <algorithm>
#include <utility>

#include <fmt/format.h>

#include "peer/peer.hpp"

namespace janus::detail {

namespace {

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

} // namespace

Connector::Connector(Gateways& gateways, GrainHost& host, List<String> const& addresses)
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

// -- the given addresses

PolledTask<> Connector::keep_linked(Seed& seed)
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
PolledTask<> Connector::ask_for_node(Seed& seed)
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
void Connector::record_failure(Seed& seed, ConnectFailure const& failure)
{
    LockGuard const guard(lock_);
    seed.refusals = failure.is_refusal ? seed.refusals + 1 : 0;
    seed.failure = failure.reason;
    if (seed.refusals >= min_refusals && last_usable_) {
        host_.report_once(LogLevel::warning,
                          fmt::format("client: {}: {}", seed.address, failure.reason));
    }
}

bool Connector::is_refused() const
{
    LockGuard const guard(lock_);
    return std::ranges::all_of(seeds_,
                               [](Seed const& seed) { return seed.refusals >= min_refusals; });
}

std::string Connector::failures() const
{
    LockGuard const guard(lock_);
    std::string lines;
    for (Seed const& seed : seeds_) {
        lines += fmt::format("\n  {}: {}", seed.address,
                             seed.failure.empty() ? "the node does not respond" : seed.failure);
    }
    return lines;
}

Connector::Seed const* Connector::seed_of(NodeId node) const
{
    auto const found = std::ranges::find(seeds_, node, &Seed::node);
    return found != seeds_.end() ? &*found : nullptr;
}

// -- the links

void Connector::start()
{
    peers_.net().after(0, [this] { tick(); });
}

void Connector::tick()
{
    update();
    peers_.net().after(connector_tick.millis(), [this] { tick(); });
}

void Connector::note_change()
{
    if (!has_changed_.exchange(true)) {
        peers_.net().after(0, [this] { update(); });
    }
}

void Connector::update()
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

void Connector::update_link(GatewayLink& link, StatusFrame const& status)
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
    // A node that has been declared dead may still run, but what waits there will never be sent on.
    bool const is_dead = link.routes.count() != 0 && status.dead.contains(link.node);
    if (is_dead || (!is_known && !link.is_connected())) {
        link.peer.post([](Peer& peer) { peer.lost(); });
    } else if (link.is_draining && link.routes.count() == 0 &&
               !std::exchange(link.is_released, true)) {
        send_release(link, {});
    }
}

void Connector::log_reachability()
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

void Connector::close()
{
    is_closing_ = true;
    for (Gateways::LinkPointer const& link : gateways_.all()) {
        send_release(*link, {.closes = true});
    }
}

bool Connector::is_closed() const
{
    return std::ranges::none_of(gateways_.all(), &GatewayLink::is_connected);
}

} // namespace janus::detail
