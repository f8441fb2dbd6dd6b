// The component `clients`. It lets a process be a client (--connect), and gives a Gateway to a
// member and to a node that has `--listen` but belongs to no cluster.

#include "node/component.hpp"

#include <optional>

#include <fmt/format.h>

#include "client/client_role.hpp"
#include "client/gateway.hpp"
#include "node/node.hpp"
#include "roles/cluster_member.hpp"
#include "roles/cluster_module.hpp"
#include "roles/cluster_network.hpp"

namespace janus::detail {

namespace {

// The network and the gateway of a node that belongs to no cluster. It outlives the runtime.
struct SingleGateway final : NodeDirectory {
    GrainHost& host;
    ClusterNetwork network;
    Peers peers{host.runtime(), network.net(), ""};
    Gateway gateway{peers, host, [this] { return status(); }};

    // Throws ClusterError.
    SingleGateway(Options const& options, GrainHost& its_host)
        : host(its_host), network(
                              options, nullptr,
                              [this](std::string const& line) {
                                  peers.rejections().add(Rejected::unauthenticated, line);
                              },
                              &host.runtime())
    {
        // The id is random, so that a client can tell this process from an earlier one.
        peers.begin_as((host.runtime().random().next() & ~client_id_bit) | 1);
        host.runtime().nodes = this;
    }

    // The node lists no address, because a client that has reached it knows one that works.
    StatusFrame status() const
    {
        return {.is_serving = !host.runtime().is_starting,
                .nodes = {ListedNode{peers.self(), "local", ""}}};
    }

    NodeId home_of(Address actor) noexcept override { return peers.home_of(actor); }
    std::string describe(NodeId) override { return "a node"; }
};

// Serves clients on a node that belongs to no cluster.
class GatewayRole final : public NodeModule {
public:
    explicit GatewayRole(Node& node) : node_(node) {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::links) {
            listener_.emplace(node_.options(), host_of(node_.runtime()));
            Member const self = listener_->network.listen(listener_->peers, listener_->host);
            node_.runtime().log().write(
                LogLevel::info, fmt::format("clients can connect to {}", self.address.view()));
        }
    }

    void stop(NodeStage stage) override
    {
        if (stage == NodeStage::links && listener_) {
            node_.wait_until([this] { return node_.runtime().is_idle(); }, last_messages_time);
            listener_->network.net().stop();
        }
    }

    void begin_serving() override
    {
        if (listener_) {
            listener_->gateway.publish_status();
        }
    }

    Duration begin_draining() override
    {
        if (listener_) {
            listener_->gateway.begin_draining();
        }
        return std::min(node_.options().shutdown, node_.time_for_stop_step());
    }

    bool has_drained() override { return !listener_ || listener_->gateway.has_drained(); }

private:
    Node& node_;
    std::optional<SingleGateway> listener_;
};

std::unique_ptr<NodeModule> make_role_without_membership(Node& node)
{
    if (node.options().cluster.connect.is_empty()) {
        return std::make_unique<GatewayRole>(node);
    }
    return make_client_role(node);
}

// Gives a member its Gateway, and supplies the role of a process that is not a member.
class ClientsModule final : public NodeModule, MemberExtension {
public:
    explicit ClientsModule(Node& node) : node_(node) {}

    void start(NodeStage stage) override
    {
        if (stage == NodeStage::objects) {
            ClusterModule& cluster = node_.runtime().get<ClusterModule>();
            cluster.add_extension(*this);
            cluster.make_other_role = &make_role_without_membership;
        }
    }

private:
    // A member calls the other functions only after `attach`.
    void attach(ClusterMember& member) override
    {
        gateway_.emplace(member.peers(), member.placement().host,
                         [&member] { return status_for_clients(member); });
    }
    void on_view_changed(ViewChange const&) override { gateway_->publish_status(); }
    void on_serving() override { gateway_->publish_status(); }
    void on_draining() override { gateway_->begin_draining(); }
    bool may_leave() const override { return gateway_->has_drained(); }

    Node& node_;
    std::optional<Gateway> gateway_; // empty unless the node is a member
};

} // namespace

JANUS_COMPONENT(clients)
{
    add_component({.name = "clients", .level = 4, .make_module = &construct_module<ClientsModule>});
}

} // namespace janus::detail
