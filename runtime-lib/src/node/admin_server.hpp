#pragma once
// The port of `--admin`: `/livez`, `/readyz` and `/metrics`.

#include <functional>
#include <memory>
#include <string>

namespace janus::detail {

class Runtime;

/// An ordinary HTTP server on a private node with one worker (decision 99). It therefore responds
/// while the observed node's workers are stuck or its actors are stopping, and it does not keep
/// that node from becoming idle. Construct and destroy it on a thread that belongs to neither node.
class AdminServer {
public:
    /// Returns why the node should get no requests, or an empty string if the node is ready. It is
    /// called on the admin server's worker.
    using Readiness = std::function<std::string()>;

    /// Enables the metrics of `observed`, listens on `host:port` and logs the URL.
    /// Throws ClusterError if the address cannot be used.
    AdminServer(std::string const& address, Runtime& observed, Readiness readiness);
    /// Closes the port and its connections without waiting for the clients.
    ~AdminServer();

private:
    class Endpoint;
    std::unique_ptr<Endpoint> endpoint_;
};

} // namespace janus::detail
