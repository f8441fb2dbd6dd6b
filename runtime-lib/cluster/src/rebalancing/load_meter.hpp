#pragma once
// LoadMeter switches the sampling of one node's turns on and off, and keeps their history. It runs
// on the network thread.

#include "placement/placement.hpp"
#include "rebalancing/load_history.hpp"

namespace janus::detail {

class LoadMeter {
public:
    explicit LoadMeter(Placement& placement) : placement_(placement) {}

    /// Adds the new samples to the history. Turns are sampled only while the cluster has several
    /// members and rebalancing is not paused.
    void update();
    /// Discards the history, because the placement has changed.
    void restart();

    LoadHistory& history() { return history_; }
    NodeLoad node_load() const;
    /// Returns whether the grain is known to have enough load for the policy to migrate it.
    bool is_heavy(Address grain) const;
    /// Returns the time since the runtime started.
    Duration now() const;

private:
    void report_saturated_grains();

    Placement& placement_;
    TurnSamples samples_;
    LoadHistory history_;
    Duration updated_at_;
};

} // namespace janus::detail
