#pragma once
// SingleGateway lets clients reach a node that has `--listen` but belongs to no cluster. It
// outlives the runtime. Its members may be called on any thread except the network thread.

#include <string>

#include <janus/options.hpp>

#include "client/gateway.hpp"
#include "roles/cluster_network.hpp"

namespace janus::detail {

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

} // namespace janus::detail
