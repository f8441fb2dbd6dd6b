#pragma once
// ClusterClient combines the parts that a process has only under `--connect`. It outlives the
// runtime. Its members may be called on any thread except the network thread.

#include <string>

#include <janus/options.hpp>

#include "client/connector.hpp"
#include "client/gateways.hpp"
#include "roles/cluster_network.hpp"
#include "roles/member_extension.hpp"

namespace janus::detail {

class ClusterClient final : public ClientDirectory {
public:
    /// Starts connecting. Uses real TCP if `net` is null. Throws ClusterError.
    ClusterClient(Options const& options, Net* net, GrainHost& host);

    /// Blocks until a node can take messages. Throws ClusterError if all nodes refuse this client,
    /// if none has responded within ten seconds, or if the program is asked to end.
    void wait_until_connected();
    /// Stops the network. Call it before the runtime's threads end.
    void disconnect() { network_.net().stop(); }

    Connector& connector() noexcept { return connector_; }
    /// Returns the name of an active member, or nothing if there is no such member.
    Option<String> name_of(NodeId node) const;

    NodeId home_of(Address actor) noexcept override { return peers_.home_of(actor); }
    std::string describe(NodeId node) override;
    Peers& peers() noexcept override { return peers_; }
    bool is_connected() const override { return gateways_.has_usable_link(); }
    List<String> node_names() const override;
    Task<Option<String>> node_of(Address actor) override;

private:
    Runtime& runtime_;
    ClusterNetwork network_;
    Peers peers_;
    Gateways gateways_{peers_};
    Connector connector_;
};

} // namespace janus::detail
