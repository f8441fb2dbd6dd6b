#pragma once
// ClusterNetwork is the network between this node and the others: TCP, TLS over TCP, or the network
// of a simulation.

#include <memory>

#include <janus/options.hpp>

#include "activation/grain_host.hpp"
#include "membership/membership_view.hpp"
#include "peer/peers.hpp"

namespace janus::detail {

class ClusterNetwork {
public:
    /// Uses real TCP if `simulated` is null. `on_rejected` receives a line about each connection
    /// that fails the TLS handshake. If there is a `runtime`, its monitor watches the certificates.
    /// Throws ClusterError.
    ClusterNetwork(Options const& options, Net* simulated,
                   std::function<void(std::string const&)> on_rejected, Runtime* runtime = nullptr);

    Net& net() const noexcept { return net_; }
    bool is_simulated() const noexcept { return tcp_ == nullptr; }
    /// Makes `peers` accept other nodes, and returns this node's entry for the membership view.
    /// Throws ClusterError.
    Member listen(Peers& peers, GrainHost& host) const;

private:
    void list_hostable_types(Member& self, GrainHost& host) const;

    Options const& options_;
    std::unique_ptr<Net> const tcp_;
    std::unique_ptr<Net> const tls_;
    Net& net_;
};

} // namespace janus::detail
