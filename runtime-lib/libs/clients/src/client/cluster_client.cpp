#include "client/cluster_client.hpp"

#include <fmt/format.h>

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

ClusterClient* client_of(Runtime& runtime) noexcept
{
    return is_client(runtime) ? static_cast<ClusterClient*>(runtime.nodes) : nullptr;
}

} // namespace janus::detail
