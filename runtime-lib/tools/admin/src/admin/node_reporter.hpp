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

// ActorSurvey finds the busiest grains and the longest mailboxes of a node without looking at all
// of them. Turns are sampled as they are for rebalancing, but only for a few seconds after each
// update. It is not thread-safe.
class ActorSurvey {
public:
    struct BusyGrain {
        std::uint32_t generation;
        double messages_per_second;
        double cores;
    };
    struct LongMailbox {
        Address address; ///< The actor that the cell had when it was measured.
        ActorKind const* kind;
        Level level;
    };

    /// The survey must outlive the runtime's threads.
    explicit ActorSurvey(Runtime& runtime);

    /// Takes in the new samples, measures some mailboxes, and keeps the sampling switched on.
    void update();
    /// Leaves a grain that has migrated away out of `busiest_grains`, until it is sampled again.
    void note_migration(std::uint32_t generation, NodeId target)
    {
        history_.set_host({.generation = generation}, target);
    }
    /// Returns the grains with the most messages, and then further ones with the most CPU time.
    std::vector<BusyGrain> busiest_grains() const;
    /// Returns the longest mailboxes that are known, the longest first.
    std::vector<LongMailbox> const& long_mailboxes() const { return mailboxes_; }

private:
    void measure_mailboxes(std::vector<Cell*> cells);

    Runtime& runtime_;
    TurnSamples samples_;
    LoadHistory history_;
    Duration updated_at_;
    std::size_t next_cell_ = 0; // the cursor of `Runtime::next_cells`
    std::vector<LongMailbox> mailboxes_;
};

// NodeReporter describes one node for the dashboard. The size and the cost of a report do not
// depend on the number of actors, and it needs no turn on the node. docs/guides/dashboard.md lists
// the fields. Any thread may use it.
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
