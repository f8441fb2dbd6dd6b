#pragma once
// Turns the samples of a node's turns into decaying totals, and those into the input of the policy.

#include <functional>
#include <map>
#include <span>
#include <utility>
#include <vector>

#include "message/observation/observer.hpp"
#include "rebalancing/policy.hpp"

namespace janus::detail {

/// A number of messages that is estimated from samples (Horvitz and Thompson, 1952).
struct MessageCount {
    /// Adds the messages of one sample, which stands for `weight` turns.
    void add(double messages, double weight)
    {
        sum += messages * weight;
        variance += messages * messages * weight * (weight - 1);
    }
    /// Multiplies the count by `factor`, and adjusts its variance.
    void decay(double factor)
    {
        sum *= factor;
        variance *= factor * factor;
    }

    double sum = 0;
    double variance = 0; // of the sampling error
};

/// LoadHistory turns the samples of one node's turns into decaying totals: for the node, for its
/// heaviest grains, and for the messages between them and others. It is not thread-safe.
class LoadHistory {
public:
    /// What the samples say about one grain. All numbers decay.
    struct GrainTotals {
        Address address;
        NodeId host = 0;                 // 0 for this node
        GrainType const* type = nullptr; // null until a sample has reached the end of a message
        bool is_movable = false;
        double samples = 0;
        double cpu_seconds = 0;
        MessageCount taken;
    };
    using Grains = std::map<std::uint32_t, GrainTotals>; // by generation
    using Edges =
        std::map<std::pair<MessageParty, MessageParty>, MessageCount>; // by sender and receiver

    /// Adds the samples of a period that has lasted `time`.
    void add(std::span<TurnSample> samples, Duration time);
    /// Records that a grain has left for another node.
    void set_host(Address grain, NodeId host);
    /// Keeps counting the messages that have come from the node, but no longer as coming from
    /// there, because their senders may have left it.
    void forget_origin(NodeId node);

    /// Returns the time that the totals cover.
    Duration age() const { return age_; }
    /// Returns the node's load in the last few seconds, in cores.
    double load() const { return recent_.load(); }
    /// Returns the factor that turns a total into an amount per second, at the present load.
    double per_second() const;
    Grains const& grains() const { return grains_; }
    Edges const& edges() const { return edges_; }

private:
    struct NodeTotals {
        void add(TurnSample const& sample, double weight);
        // Ages the totals by `time`, and returns the factor by which they have shrunk.
        double decay(Duration time, Duration memory);
        double load() const;

        double period_seconds = 0;
        double cpu_seconds = 0;      // in all turns except those below
        double link_cpu_seconds = 0; // in the turns that forward, send and receive remote messages
        double remote_messages = 0;
    };

    void add_to_grain(TurnSample const& sample);
    void add_to_edges(TurnSample& sample);

    Duration age_;
    NodeTotals recent_;
    NodeTotals overall_; // decays at the same rate as the grains and the edges
    Grains grains_;
    Edges edges_;
};

/// The input of `plan_migrations`, with the grains that its indices stand for.
struct LoadEstimate {
    LoadGraph graph;
    std::vector<Address> addresses; // of the grains in the graph, in the same order
};

/// Describes the sampled grains of this node for a migration to `target`. A grain is movable only
/// if `can_host` returns true for its type.
///
/// The history has sampling errors, so the estimate leaves out what could be noise. Otherwise a
/// grain that all nodes call equally often would follow whichever node happened to get the most
/// samples.
LoadEstimate estimate_load(LoadHistory const& history, NodeId target,
                           std::function<bool(GrainType const&)> const& can_host);

} // namespace janus::detail
