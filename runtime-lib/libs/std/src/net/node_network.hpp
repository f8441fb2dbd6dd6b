#pragma once
// NodeNetwork starts a node's Network on first use, so that a program without sockets has no thread
// for them. Any thread may use it.

#include <memory>
#include <set>

#include <janus/options.hpp>

#include "net/acceptor.hpp"
#include "net/network.hpp"

namespace janus::detail {

class NodeNetwork {
public:
    NodeNetwork(Runtime& runtime, Options const& options)
        : trusted_proxies(options.trusted_proxies),
          uses_forwarded_header(options.uses_forwarded_header), runtime_(runtime)
    {}

    /// Returns the network, which the first call starts. Throws NetFailure.
    Network& start()
    {
        LockGuard const guard(lock_);
        if (network_ == nullptr) {
            network_ = std::make_unique<Network>(runtime_);
        }
        return *network_;
    }
    /// Returns the network, or null if it has not started.
    Network* find()
    {
        LockGuard const guard(lock_);
        return network_.get();
    }

    /// An HTTP server is listed from the call of `serve` until its last request has ended.
    void add_server(Acceptor& server)
    {
        LockGuard const guard(lock_);
        servers_.insert(&server);
    }
    void remove_server(Acceptor& server)
    {
        LockGuard const guard(lock_);
        servers_.extract(&server);
    }
    /// Closes the ports of the listed servers.
    void stop_servers()
    {
        LockGuard const guard(lock_);
        for (Acceptor* const server : servers_) {
            server->stop();
        }
    }
    bool has_servers()
    {
        LockGuard const guard(lock_);
        return !servers_.empty();
    }

    // These are copied from `Options`.
    List<String> const trusted_proxies;
    bool const uses_forwarded_header;

private:
    Runtime& runtime_;
    Lock lock_;
    std::unique_ptr<Network> network_;
    std::multiset<Acceptor*> servers_;
};

} // namespace janus::detail
