#pragma once
// The metrics of grains and their store. Any thread may use them.

#include "observe/metric_family.hpp"
#include "observe/metrics.hpp"

namespace janus::detail {

/// Each node has one in a slot. The constructor gives the name and the meaning of each metric.
struct GrainMetrics {
    explicit GrainMetrics(MetricFamily::Registry& registry);

    CounterMetric<2> grain_turns;                   ///< by type and outcome
    LabelledHistogramMetric<1> grain_turn_duration; ///< by type
    CounterMetric<0> held_turns;
    CounterMetric<1> store_errors; ///< by kind
    HistogramMetric commit_duration;
    GaugeMetric<1> grains;        ///< by type
    CounterMetric<2> activations; ///< by type and outcome
    HistogramMetric reminder_delay;
    CounterMetric<1> posts;         ///< by event
    AgeMetric oldest_post;          ///< by the wall clock
    CounterMetric<1> sessions_lost; ///< by reason
    CounterMetric<1> purged_rows;   ///< by action
    CounterMetric<0> purged_entries;
    CounterMetric<0> memory_deactivations;
    CounterMetric<0> memory_refusals;
    GaugeMetric<0> clock_difference;
};

} // namespace janus::detail
