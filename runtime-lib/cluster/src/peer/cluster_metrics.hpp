#pragma once
// The metrics of membership, placement, sessions and clients. Any thread may use them.

#include "observe/metrics.hpp"

namespace janus::detail {

/// Each node has one in a slot. The constructor gives the name and the meaning of each metric.
struct ClusterMetrics {
    explicit ClusterMetrics(MetricFamily::Registry& registry);

    GaugeMetric<1> members; ///< by status
    GaugeMetric<0> view_version;
    CounterMetric<1> evictions; ///< by reason
    HistogramMetric probe_duration;
    GaugeMetric<0> lease_grants_missing;
    GaugeMetric<0> store_contact_age;
    CounterMetric<0> store_rollbacks;
    CounterMetric<2> migrations; ///< by reason and outcome
    HistogramMetric migration_frozen;
    GaugeMetric<0> load;
    GaugeMetric<1> sessions; ///< by role
    GaugeMetric<0> sessions_single_copy;
    GaugeMetric<0> clients;
};

} // namespace janus::detail
