#pragma once
// ReachTable says which grains each member has proved that it can activate, as one node knows it at
// one moment. ReachMonitor makes it, and it does not change afterwards.

#include <map>
#include <set>

#include "membership/membership_view.hpp"
#include "message/node_directory.hpp"

namespace janus::detail {

struct ReachTable {
    /// Returns false for a member whose report this node has not read yet.
    bool serves(NodeId member, std::string_view type, std::size_t shard) const
    {
        auto const found = reports.find(member);
        return found != reports.end() && !found->second.lacks(type, shard);
    }
    bool is_unfit(NodeId member) const
    {
        auto const found = reports.find(member);
        return found != reports.end() && found->second.is_unfit;
    }

    std::map<NodeId, ReachReport> reports; ///< Includes that of this node.
    /// The members that are unfit, or have a gap that this node does not have. They should get no
    /// work that concerns all shards. It includes this node if another member is better.
    std::set<NodeId> lagging;
};

} // namespace janus::detail
