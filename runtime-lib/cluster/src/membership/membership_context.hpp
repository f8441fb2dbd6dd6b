#pragma once
// What the parts of the membership protocol share. They all run on the network thread, so that
// busy workers do not make the node look dead.

#include <algorithm>
#include <string>
#include <vector>

#include "membership/lease.hpp"
#include "membership/membership_view.hpp"
#include "peer/cluster_metrics.hpp"
#include "peer/peers.hpp"
#include "store/store_decorators.hpp"

namespace janus::detail {

// Identity says as which member this node takes part in the cluster. A node gets a new member id
// each time it joins.
class Identity {
public:
    // The id, status and grace period of `its_description` are ignored. With `has_numbered_name`,
    // the first free number is appended to the name.
    Identity(Member its_description, bool has_numbered_name)
        : description(std::move(its_description)), numbers_its_name(has_numbered_name)
    {}

    NodeId id() const noexcept { return id_; }
    // Returns whether this node was that member before it took a new id.
    bool has_been(NodeId member) const { return std::ranges::count(former_ids_, member) != 0; }
    // Returns whether the member had this node's socket, which proves that the member is gone.
    bool has_replaced(Member const& member) const
    {
        return !member.socket.is_empty() && member.socket == description.socket;
    }

    void renew(NodeId id)
    {
        if (former_ids_.size() == max_former_ids) {
            former_ids_.erase(former_ids_.begin());
        }
        former_ids_.push_back(std::exchange(id_, id));
    }

    Member const description;
    bool const numbers_its_name;

private:
    // A failover may restore several former ids. Any older one is removed for silence.
    static constexpr std::size_t max_former_ids = 8;

    NodeId id_ = 0;
    std::vector<NodeId> former_ids_;
};

// MembershipContext holds what the parts of the membership protocol share. They all run on the
// network thread, so that busy workers do not make the node look dead.
class MembershipContext {
public:
    MembershipContext(FencedStore& its_store, Peers& its_peers, Clock& clock)
        : store(its_store), peers(its_peers), clock_(clock)
    {}

    Clock& clock() const noexcept { return clock_; }
    BootTime now() const noexcept { return BootTime::now(clock_); }
    // Returns the milliseconds since 1970. They are only displayed, and decide nothing.
    std::int64_t wall_time() const noexcept { return clock_.wall_nanoseconds() / 1'000'000; }
    ClusterMetrics& metrics() const noexcept { return peers.runtime().get<ClusterMetrics>(); }
    bool should_inject(PlantedBug bug) const noexcept { return peers.runtime().should_inject(bug); }

    // Logs the line, unless it repeats the previous one.
    void log_once(LogLevel level, std::string line)
    {
        if (line != last_line_) {
            peers.runtime().log().write(level, "cluster: " + line);
            last_line_ = std::move(line);
        }
    }

    FencedStore& store;
    Peers& peers;

private:
    Clock& clock_;
    std::string last_line_;
};

} // namespace janus::detail
