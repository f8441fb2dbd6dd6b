#pragma once
// NodeReporter describes one node for the dashboard. The size and the cost of a report do not
// depend on the number of actors, and it needs no turn on the node. docs/guides/dashboard.md lists
// the fields. Any thread may use it.

#include "admin/actor_survey.hpp"
#include "admin/observed_node.hpp"
#include "observe/recent_events.hpp"
#include "schema/schema.hpp"

namespace janus::detail {

class NodeReporter {
public:
    NodeReporter(ObservedNode node, RecentEvents& events)
        : node_(node), events_(events), survey_(node.runtime)
    {}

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
    ActorSurvey survey_;
    Duration last_migration_at_; // the wall time of the newest migration that the survey knows
};

} // namespace janus::detail
