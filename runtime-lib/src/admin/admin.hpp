#pragma once
// Admin is what a Node knows of the layer `admin`, which serves the port of `--admin` and replies
// to the dashboards of other nodes. Call it from threads that do not belong to the node.

#include <memory>

#include <janus/options.hpp>

namespace janus::detail {

class ClusterClient;
class ClusterMember;
class GrainHost;

class Admin {
public:
    virtual ~Admin() = default;

    /// Listens on the address in the options. Throws ClusterError.
    virtual void open_port() = 0;
    /// Closes the port, if it is open. Call it while the node's threads and store still run.
    virtual void close_port() = 0;
};

/// `member` is null outside a cluster, and must not listen yet. `client` is null without
/// `--connect`. The result must outlive the node's runtime, which reports to it.
std::unique_ptr<Admin> make_admin(Options const& options, GrainHost& grains, ClusterMember* member,
                                  ClusterClient* client);

} // namespace janus::detail
