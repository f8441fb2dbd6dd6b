#pragma once
// The policy of rebalancing, which is a pure function. One cost serves both load and affinity: the
// sum of load² / cores over all nodes, where a node's load includes the cost of its remote
// messages. Every load is in cores, that is, in seconds of CPU time per second. Every number of
// messages is per second, and includes both directions. docs/internals/rebalancing.md explains it.

#include <cstddef>
#include <vector>

namespace janus::detail {

/// The seconds of CPU time that a message between two nodes costs each of them. It lies between the
/// measured costs of a batched `send` and of a lone `ask`. It is a constant, because a cost that
/// changed with the placement could make two placements each look better from the other.
inline constexpr double remote_message_cost = 5e-6;
/// The cost of a migration, which is about 1 ms of CPU time, spread over 30 s.
inline constexpr double migration_load = 1e-3 / 30;
/// A node with less load than this gives no grain away, because nothing would get faster.
inline constexpr double negligible_load = 0.1;
/// The migrations of one plan share a few transactions of the store.
inline constexpr std::size_t max_planned_migrations = 128;

/// The present load of a node, and its capacity.
struct NodeLoad {
    double load = 0;
    double cores = 1; // must be positive
};

/// The grains of the source node, and the messages between them.
struct LoadGraph {
    struct Vertex {
        double load = 0;            // of the grain's own turns
        double source_messages = 0; // with everything on the source that is not in this graph
        double target_messages = 0;
        double other_messages = 0; // with all other nodes
        bool is_movable = true;
    };
    struct Edge {
        std::size_t first = 0; // an index into `grains`
        std::size_t second = 0;
        double messages = 0;
    };

    std::vector<Vertex> grains;
    std::vector<Edge> edges; // at most one for each pair of different grains
};

/// The result of `plan_migrations`.
struct MigrationPlan {
    std::vector<std::size_t> grains; // indices into `LoadGraph::grains`, the best first
    double load = 0;                 // the most that may leave the source with these grains
};

/// Returns the grains that should migrate from `source` to `target`. Each grain, or cluster of
/// grains that talk to each other, lowers the cost by a margin. Repeated plans for a constant load
/// therefore end with an empty one.
MigrationPlan plan_migrations(LoadGraph const& graph, NodeLoad source, NodeLoad target);

} // namespace janus::detail
