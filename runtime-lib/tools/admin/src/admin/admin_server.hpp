#pragma once
// The port of `--admin`: `/livez`, `/readyz`, `/metrics` and the dashboard.

#include <memory>

#include <janus/options.hpp>

namespace janus::detail {

class Inspector;

/// An ordinary HTTP server on a private node with one worker. It therefore responds while the
/// observed node's workers are stuck or its actors are stopping, and it does not keep that node
/// from becoming idle. Construct and destroy it on a thread that belongs to neither node.
class AdminServer {
public:
    /// Enables the metrics of the inspector's node, listens on `options.admin` and logs the URLs.
    /// Throws ClusterError if the address cannot be used.
    AdminServer(Options const& options, Inspector& inspector);
    /// Closes the port and its connections without waiting for the clients.
    ~AdminServer();

private:
    class Endpoint;
    std::unique_ptr<Endpoint> endpoint_;
};

} // namespace janus::detail
