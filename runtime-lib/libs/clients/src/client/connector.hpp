#pragma once
// Connector keeps a client linked to as many nodes as it can reach. It asks the given addresses
// which nodes are there, learns of all other members from those nodes, and replaces the links that
// are lost. It runs on the network thread, but any thread may call its public functions.

#include <atomic>
#include <list>
#include <string>

#include "activation/grain_host.hpp"
#include "client/gateways.hpp"
#include "client/node_connection.hpp"

namespace janus::detail {

class Connector {
public:
    Connector(Gateways& gateways, GrainHost& host, List<String> const& addresses);
    Connector(Connector const&) = delete;
    Connector& operator=(Connector const&) = delete;

    void start();
    /// Asks all nodes to end their links, and opens no further ones.
    void close();
    /// Returns whether no node is connected any more after `close`.
    bool is_closed() const;

    /// Returns whether the nodes at all given addresses keep refusing this client.
    bool is_refused() const;
    /// Returns a line for each given address, with the reason why it has led to no node.
    std::string failures() const;

private:
    // One of the given addresses. `lock_` guards `failure` and `refusals`.
    struct Seed {
        std::string const address;
        NodeId node = 0; // the node that has last responded there
        std::string failure{};
        int refusals = 0; // in a row
        std::optional<PolledTask<>> task{};
    };

    PolledTask<> keep_linked(Seed& seed);
    PolledTask<> ask_for_node(Seed& seed);
    void record_failure(Seed& seed, ConnectFailure const& failure);
    void note_change();
    void tick();
    void update();
    void update_link(GatewayLink& link, StatusFrame const& status);
    void log_reachability();
    Seed const* seed_of(NodeId node) const;
    Duration now() const { return milliseconds(host_.runtime().elapsed_milliseconds()); }

    Gateways& gateways_;
    Peers& peers_;
    GrainHost& host_;
    mutable Lock lock_;
    std::list<Seed> seeds_;
    std::atomic<bool> has_changed_{false}; // a link has changed since the routes were last woken
    std::atomic<bool> is_closing_{false};
    std::optional<Duration> last_usable_; // empty until the first link has been usable
    bool has_reported_outage_ = false;
};

} // namespace janus::detail
