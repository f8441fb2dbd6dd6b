#pragma once
// Describes one node for the dashboard.

#include <memory>
#include <string>
#include <vector>

#include "activation/grain_host.hpp"
#include "membership/membership_view.hpp"
#include "message/runtime.hpp"
#include "observe/recent_events.hpp"
#include "rebalancing/load_history.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

class ClientDirectory;
class ClusterMember;

// ObservedNode names the parts of the program's node that the admin port looks at. The port itself
// runs on another node; see AdminServer.
struct ObservedNode {
    /// Returns the id of this member, which is 0 outside a cluster.
    NodeId self() const;
    /// Returns the present view. Outside a cluster, its only member is `local` or `client`.
    std::shared_ptr<MembershipView const> membership() const;
    /// Returns the ids of the live members, which always include this node.
    std::vector<NodeId> live_members() const;
    /// Returns the name of a member, or an empty string if the view does not list it.
    std::string name_of(NodeId node) const;

    Runtime& runtime;
    GrainHost& grains;
    ClusterMember* member;   ///< Null outside a cluster.
    ClientDirectory* client; ///< Null without `--connect`.
};

class ActorSurvey;

// NodeReporter describes one node for the dashboard. The size and the cost of a report do not
// depend on the number of actors, and it needs no turn on the node. Any thread may use it.
class NodeReporter {
public:
    NodeReporter(ObservedNode node, RecentEvents& events);
    ~NodeReporter();

    /// Returns the node's load and its counters by grain type, which reveal no data of the program.
    schema::json::object counts();
    /// Returns the counts, and `details` about single actors and events.
    schema::json::object everything();

private:
    void enable_shown_metrics();
    void add_actors(schema::json::object& details);
    void add_events(schema::json::object& details);

    ObservedNode const node_;
    RecentEvents& events_;
    Lock lock_;
    std::unique_ptr<ActorSurvey> const survey_;
    std::vector<MetricFamily const*> const client_metrics_; // null where the program lacks one
    Duration last_migration_at_; // the wall time of the newest migration that the survey knows
};

} // namespace janus::detail
