#pragma once
// The choice of a grain's host, and the knowledge about the members on which it rests.

#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include "activation/grain_route.hpp"
#include "membership/lease.hpp"
#include "membership/membership_view.hpp"
#include "message/node_directory.hpp"
#include "placement/state_version.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// OverdueMembers lists the members whose heartbeat is more than 3 s overdue. Such a member
/// probably cannot reach the store, so it should get no new grains. It is thread-safe.
class OverdueMembers {
public:
    bool contains(NodeId member) const
    {
        LockGuard const guard(lock_);
        return members_.contains(member);
    }

    void assign(std::set<NodeId> members)
    {
        LockGuard const guard(lock_);
        members_ = std::move(members);
    }

private:
    mutable Lock lock_;
    std::set<NodeId> members_;
};

/// ReachTable says which grains each member has proved that it can activate, as one node knows it
/// at one moment. ReachMonitor makes it, and it does not change afterwards.
struct ReachTable {
    /// Returns whether the member can activate the type in the shard, and false for a member whose
    /// report this node has not read yet.
    bool serves(NodeId member, std::string_view type, std::size_t shard) const
    {
        auto const found = reports.find(member);
        return found != reports.end() && !found->second.lacks(type, shard);
    }
    /// Returns the member's `ReachReport::is_unfit`, or false if it has no report.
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

/// Says why a grain needs a host. Every reason but the first is a migration.
enum class PlacementReason : std::uint8_t {
    activation, // no living member owns the row
    drain,
    rebalance,
    requested, // by `cluster.migrate` or by an operator
    revision,  // the host's program is too old for the grain's state; see StateVersion
    memory,    // the host has no memory to activate it
    trial,     // its host could not activate it; see ActivationTrials
    probe      // the target tests whether it can activate grains again
};

/// Describes the grain for which a host is needed.
struct HostQuery {
    GrainType const& type;
    std::size_t shard; // of the store
    StateVersion version;
    PlacementReason reason;
    NodeId only = 0; // the only member to consider, or 0 for all members
};

/// Returns whether the member is active, knows the type and meets its `@requires`.
bool can_host_type(Member const& member, GrainType const& type);

/// HostChooser decides which member hosts a grain. Every assignment of a row goes through it, so
/// that all of them obey the same rules. It is thread-safe.
class HostChooser {
public:
    HostChooser(Runtime& runtime, Lease const& lease, OverdueMembers const& overdue)
        : runtime_(runtime), lease_(lease), overdue_(overdue)
    {}

    /// Returns the less loaded of two random members among the most suitable ones (Mitzenmacher,
    /// "The power of two choices"), or 0 if no member is suitable. Returns this node instead, if it
    /// is as suitable and not much more loaded. The choice counts as load until it is retracted.
    NodeId choose(MembershipView const& membership, HostQuery const& query);
    /// Works like `choose` for the activation of a grain whose row has not been read. Returns 0 if
    /// the choice depends on the row's revision. With `is_proposed`, another node has already
    /// chosen this one, so the result is this node if it is among the most suitable, and else 0.
    NodeId choose_blindly(MembershipView const& membership, GrainType const& type,
                          std::size_t shard, bool is_proposed);
    /// Returns a random other member that can look a grain up for this node, or 0 if there is none.
    NodeId choose_delegate(MembershipView const& membership, GrainType const& type,
                           std::size_t shard);
    /// Undoes the effect of a choice on the loads, because the grain has another host.
    void retract(NodeId chosen);
    /// Returns whether another member can take over grains of the type, either now or as soon as
    /// its heartbeat resumes.
    bool has_successor(MembershipView const& membership, GrainType const& type) const;
    /// Records that the `main` of a starting member calls grains of the type.
    void note_starting_caller(NodeId member, GrainType const& type);

    /// Returns the latest table that `set_reach` has received.
    std::shared_ptr<ReachTable const> reach() const;
    void set_reach(std::shared_ptr<ReachTable const> reach);

    /// Returns how many grains each member hosts.
    std::map<NodeId, std::int64_t> loads();
    /// Replaces the estimates with the numbers from the members' heartbeats.
    void set_loads(std::map<NodeId, std::int64_t> loads);
    /// Returns how many grains this node hosts, for `note_load` on another node.
    std::uint32_t own_load();
    /// Takes a number from a member that is newer than the one in its last heartbeat.
    void note_load(NodeId member, std::int64_t load);

private:
    bool has_started_enough(Member const& member, MembershipView const& membership,
                            GrainType const& type, PlacementReason reason) const;
    // Returns nothing if the member is unsuitable. A higher rank is better.
    std::optional<int> rank(Member const& member, HostQuery const& query,
                            ReachTable const& reach) const;
    std::vector<NodeId> most_suitable(MembershipView const& membership,
                                      HostQuery const& query) const;
    NodeId pick_less_loaded(std::vector<NodeId> const& nodes);

    Runtime& runtime_;
    Lease const& lease_;
    OverdueMembers const& overdue_;
    mutable Lock lock_;
    std::shared_ptr<ReachTable const> reach_ = std::make_shared<ReachTable>();
    std::set<std::pair<NodeId, std::string_view>> starting_callers_; // with the name of the type
    std::map<NodeId, std::int64_t> reported_loads_;
    std::map<NodeId, std::int64_t> loads_; // the reported loads plus the choices made since
};

} // namespace janus::detail
