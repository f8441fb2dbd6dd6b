#include "roles/cluster_module.hpp"

#include <algorithm>
#include <array>
#include <optional>
#include <string>

#include <fmt/format.h>

#include <janus/options.hpp>

#include "activation/due/due_scan.hpp"
#include "activation/shutdown.hpp"
#include "client/cluster_client.hpp"
#include "client/gateway.hpp"
#include "group/groups.hpp"
#include "node/node.hpp"
#include "peer/cluster_metrics.hpp"
#include "placement/activation_trials.hpp"
#include "queries/backfill.hpp"
#include "roles/cluster_member.hpp"
#include "roles/cluster_network.hpp"

namespace janus::detail {

namespace {

// A member gets these times even when --drain is used up, to deliver its last messages and to
// record that it has left.
constexpr Duration last_messages_time = seconds(1);
constexpr Duration min_leaving_time = seconds(2);

class MemberRole final : public NodeModule {
public:
    MemberRole(Node& node, Clock& clock)
        : node_(node), runtime_(node.runtime()),
          member_(node.options(), node.seams().net, clock, host_of(runtime_))
    {
        node.set_end_request([this] { member_.request_end(); });
        runtime_.nodes = &member_;
        runtime_.slots.set(&member_);
        host_of(runtime_).routes = &member_.placement();
    }

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::links) {
            member_.start();
        } else if (stage == NodeStage::ready) {
            member_.wait_until_joined();
        }
    }

    void stop(NodeStage stage) override
    {
        if (stage == NodeStage::ready) {
            was_empty_ = member_.has_drained(); // a grain may still arrive later
            // `begin_draining` leaves at most this time, so the drain has timed out.
            if (draining_id_ && !was_empty_ && member_.has_grains() &&
                node_.drain_time_left() <= node_.options().shutdown) {
                node_.record_lost_work();
            }
        } else if (stage == NodeStage::delivery) {
            if (draining_id_) {
                member_.placement().ignores_backpressure = true;
                host_of(runtime_).wake_all();
            }
            // The actors' last messages may still be waiting for a lookup.
            node_.wait_until(
                [this] { return runtime_.is_idle() && (member_.has_drained() || !was_empty_); },
                std::min(node_.options().shutdown, node_.time_for_stop_step()));
        } else if (stage == NodeStage::services && draining_id_) {
            stop_grains();
        } else if (stage == NodeStage::links) {
            if (draining_id_ && !leave()) {
                node_.record_lost_work();
            }
            member_.disconnect();
        }
    }

    void begin_serving() override { member_.begin_serving(); }

    Duration begin_draining() override
    {
        if (!member_.is_member()) {
            return {};
        }
        draining_id_ = member_.member_id();
        drain_began_at_ = milliseconds(runtime_.elapsed_milliseconds());
        member_.begin_draining();
        // The time for stopping the actors counts towards --drain.
        Duration const left = node_.drain_time_left();
        return std::max(left - node_.options().shutdown, milliseconds(left.millis() / 2));
    }

    bool has_drained() override { return !draining_id_ || member_.has_drained(); }

    // Nodes that stop together may keep calling each other until their `main` ends.
    bool may_end_main() override
    {
        Duration const waited = milliseconds(runtime_.elapsed_milliseconds()) - drain_began_at_;
        return has_drained() || (waited >= node_.options().shutdown && !member_.has_serving_peer());
    }

    std::vector<std::string> drain_problems() override
    {
        std::vector<std::string> problems;
        std::size_t const replies = member_.peers().pending_replies();
        if (replies != 0) {
            problems.emplace_back(fmt::format(
                "cluster: --drain is over, and callers on other nodes still wait for "
                "replies through this node; their calls may fail with NodeLost. Increase "
                "--drain. Pending replies: {}",
                replies));
        }
        bool const has_children = member_.peers().has_hosted_children();
        if (has_children) {
            problems.emplace_back("cluster: --drain is over, and children of other nodes still run "
                                  "here; their supervisors will see them crash. Increase --drain");
        }
        bool const has_sessions = !member_.sessions().may_leave();
        if (has_sessions) {
            problems.emplace_back(
                "cluster: --drain is over, and this node still has copies of "
                "sessions, which will have a single copy for a moment. Increase --drain");
        }
        if (problems.empty() || member_.has_grains()) {
            problems.emplace_back(
                "cluster: --drain is over, and some grains have not migrated; messages "
                "that they cannot handle within --shutdown are lost. Increase --drain");
        }
        return problems;
    }

private:
    void stop_grains()
    {
        // Without a lease no grain can deactivate, because its last effects would be held back.
        node_.wait_until([this] { return !member_.has_grains_without_lease(); },
                         node_.drain_time_left());
        if (!member_.has_grains_without_lease()) {
            std::array const hosts{&host_of(runtime_)};
            deactivate_grains(hosts, node_.end_of_drain());
            // Nodes that stop at the same time may still need the grains that live here.
            member_.placement().is_leaving = true;
            deactivate_grains(hosts, node_.end_of_drain());
        }
        close_grains(host_of(runtime_));
    }

    // Returns false, and logs an error, if messages for other nodes are left when --drain is over.
    bool deliver_last_messages()
    {
        node_.wait_until([this] { return runtime_.is_idle(); }, last_messages_time);
        bool is_delivered = false;
        node_.wait_until([&] { return is_delivered = !member_.has_undelivered_messages(); },
                         node_.drain_time_left() - min_leaving_time);
        if (!is_delivered) {
            runtime_.log().write(LogLevel::error,
                                 "cluster: --drain is over, and some messages have not reached "
                                 "the nodes of their receivers; they are lost. Increase --drain");
        }
        return is_delivered;
    }

    // Returns false, and logs why, if work may have been lost.
    bool leave()
    {
        bool const is_delivered = deliver_last_messages();
        bool const was_evicted = member_.member_id() != *draining_id_;
        if (was_evicted) {
            runtime_.log().write(LogLevel::error,
                                 "cluster: this node lost its membership while it was draining, so "
                                 "the messages that were waiting for its grains are lost");
        }
        member_.begin_leaving();
        node_.wait_until([this] { return !member_.is_member(); },
                         std::max(node_.drain_time_left(), min_leaving_time));
        bool const has_left = !member_.is_member();
        if (!has_left) {
            runtime_.log().write(
                LogLevel::error,
                "cluster: --drain is over, and the store has not recorded that this "
                "node has left; its grains are unavailable until it is evicted");
        }
        return is_delivered && has_left && !was_evicted;
    }

    Node& node_;
    Runtime& runtime_;
    ClusterMember member_;
    std::optional<NodeId> draining_id_; // empty unless the node was a member when it began to stop
    Duration drain_began_at_;
    bool was_empty_ = false; // whether the node had drained before its actors stopped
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

// SingleGateway lets clients reach a node that has `--listen` but belongs to no cluster. It
// outlives the runtime. Its members may be called on any thread except the network thread.
class SingleGateway final : public NodeDirectory {
public:
    /// Throws ClusterError.
    SingleGateway(Options const& options, GrainHost& host);

    /// Starts accepting clients, and logs the address. Throws ClusterError.
    void listen();
    /// Stops the network. Call it before the runtime's threads end.
    void disconnect() { network_.net().stop(); }

    Gateway& gateway() noexcept { return gateway_; }

    NodeId home_of(Address actor) noexcept override { return peers_.home_of(actor); }
    std::string describe(NodeId) override { return "a node"; }

private:
    StatusFrame status() const;

    GrainHost& host_;
    ClusterNetwork network_;
    Peers peers_;
    Gateway gateway_;
};

SingleGateway::SingleGateway(Options const& options, GrainHost& host)
    : host_(host),
      network_(
          options, nullptr,
          [this](auto line) { peers_.rejections().add(Rejected::unauthenticated, line); },
          &host.runtime()),
      peers_(host.runtime(), network_.net(), ""),
      gateway_(peers_, host, [this] { return status(); })
{
    // The id is random, so that a client can tell this process from an earlier one.
    peers_.begin_as((host.runtime().random().next() & ~client_id_bit) | 1);
    host.runtime().nodes = this;
}

void SingleGateway::listen()
{
    Member const self = network_.listen(peers_, host_);
    host_.runtime().log().write(LogLevel::info,
                                fmt::format("clients can connect to {}", self.address.view()));
}

// The node lists no address, because a client that has reached it knows one that works.
StatusFrame SingleGateway::status() const
{
    return {.is_serving = !host_.runtime().is_starting,
            .nodes = {ListedNode{peers_.self(), "local", ""}}};
}

class GatewayRole final : public NodeModule {
public:
    explicit GatewayRole(Node& node) : node_(node) {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::links) {
            listener_.emplace(node_.options(), host_of(node_.runtime())).listen();
        }
    }

    void stop(NodeStage stage) override
    {
        if (stage == NodeStage::links && listener_) {
            node_.wait_until([this] { return node_.runtime().is_idle(); }, last_messages_time);
            listener_->disconnect();
        }
    }

    void begin_serving() override
    {
        if (listener_) {
            listener_->gateway().publish_status();
        }
    }

    Duration begin_draining() override
    {
        if (listener_) {
            listener_->gateway().begin_draining();
        }
        return std::min(node_.options().shutdown, node_.time_for_stop_step());
    }

    bool has_drained() override { return !listener_ || listener_->gateway().has_drained(); }

private:
    Node& node_;
    std::optional<SingleGateway> listener_;
};

} // namespace

ClusterModule::ClusterModule(Node& node) : node_(node), role_(std::make_unique<NodeModule>()) {}

ClusterModule::~ClusterModule() = default;

void ClusterModule::start(NodeStage stage)
{
    if (stage == NodeStage::objects) {
        Runtime& runtime = node_.runtime();
        runtime.slots.emplace<ClusterMetrics>(runtime.metrics.registry());
        runtime.slots.emplace<ActivationTrials>();
        groups_ = std::make_unique<Groups>(runtime);
        runtime.slots.set(groups_.get());
        runtime.slots.set(this);
    } else if (stage == NodeStage::role && !node_.is_simulated()) {
        take_role();
    }
    role_->start(stage);
}

void ClusterModule::take_role()
{
    ClusterOptions const& cluster = node_.options().cluster;
    if (!cluster.connect.is_empty()) {
        if (node_.options().ends_on_signals) {
            node_.end_on_signals(); // a client begins to connect at once
        }
        connect();
    } else if (!cluster.name.empty()) {
        role_ = std::make_unique<MemberRole>(node_, node_.runtime().clock());
    } else if (!cluster.listen.empty()) {
        role_ = std::make_unique<GatewayRole>(node_);
    }
}

ClusterMember& ClusterModule::join(Clock& clock)
{
    Runtime& runtime = node_.runtime();
    JANUS_ASSERT(node_.is_simulated() && runtime.nodes == nullptr);
    role_ = std::make_unique<MemberRole>(node_, clock);
    role_->start(NodeStage::links);
    if (needs_scan(host_of(runtime))) {
        start_due_scan(host_of(runtime));
    }
    start_backfills(host_of(runtime));
    return runtime.get<ClusterMember>();
}

void ClusterModule::connect()
{
    JANUS_ASSERT(node_.runtime().nodes == nullptr);
    role_ = std::make_unique<ClientRole>(node_);
}

} // namespace janus::detail
