#include "client/cluster_client.hpp"
#include "client/client_role.hpp"
#include "client/client_route.hpp"
#include "node/node.hpp"
#include "roles/cluster_module.hpp"

#include <fmt/format.h>
#include <janus/cluster.hpp>

namespace janus::detail {

ClusterClient::ClusterClient(Options const& options, Net* net, GrainHost& host)
    : runtime_(host.runtime()),
      network_(
          options, net, [this](auto const& line) { runtime_.log().write(LogLevel::warning, line); },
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

void ClusterClient::wait_until_connected()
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

Option<String> ClusterClient::name_of(NodeId node) const
{
    StatusFrame const status = gateways_.status();
    for (ListedNode const& listed : status.nodes) {
        if (listed.id == node) {
            return listed.name;
        }
    }
    return none;
}

std::string ClusterClient::describe(NodeId node)
{
    Option<String> const name = name_of(node);
    return name.is_some() ? fmt::format("node '{}'", name->view()) : "a node";
}

List<String> ClusterClient::node_names() const
{
    StatusFrame const status = gateways_.status();
    List<String> names;
    for (ListedNode const& node : status.nodes) {
        names.push(node.name);
    }
    return names;
}

Task<Option<String>> ClusterClient::node_of(Address actor)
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

namespace {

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
