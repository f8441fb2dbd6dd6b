#pragma once
// What a node measures for Prometheus. docs/guides/operating.md explains each metric to operators.

#include "observe/age_metric.hpp"
#include "observe/metric_family.hpp"
#include "observe/program_metrics.hpp"

namespace janus::detail {

/// Every metric is a member, which does not compile without a name and a help text in the
/// constructor. A label never holds a grain's key or an address. Any thread may use the metrics.
class Metrics {
    MetricFamily::Registry registry_; // first, because the members below add themselves to it
    ProgramMetrics::Ownership const program_;

public:
    explicit Metrics(MetricWarning warn = nullptr);

    /// Creates every series with the value 0 and starts to record. Call it before a grain is
    /// active.
    void enable(std::span<std::string_view const> grain_types);
    /// Makes histograms record the sampled span of an observation as an exemplar.
    static void set_exemplar_source(ExemplarSource source) noexcept
    {
        MetricSeries::set_exemplar_source(source);
    }

    ProgramMetrics& program() const noexcept { return *program_; }
    /// Returns the metrics that the program has declared.
    std::vector<MetricValues> program_values() const { return program().values(); }
    /// Returns the members below, followed by the program's metrics.
    std::vector<MetricValues> values() const;
    /// Returns `values` in the text format 0.0.4 of Prometheus.
    std::string text() const;

    CounterMetric<2> grain_turns;                   ///< by type and outcome
    LabelledHistogramMetric<1> grain_turn_duration; ///< by type
    LabelledHistogramMetric<1> actor_turn_duration; ///< by type
    CounterMetric<1> actor_crashes;                 ///< by type
    CounterMetric<0> backpressure_waits;
    CounterMetric<1> dead_letters; ///< by reason

    CounterMetric<2> http_requests;           ///< by method and status
    LabelledHistogramMetric<1> http_duration; ///< by method
    GaugeMetric<0> http_in_flight;
    GaugeMetric<1> connections;           ///< by side
    CounterMetric<1> connections_opened;  ///< by side
    CounterMetric<1> connections_evicted; ///< by reason
    CounterMetric<1> connection_bytes;    ///< by direction
    GaugeMetric<0> sockets;
    CounterMetric<1> socket_messages; ///< by event

    GaugeMetric<1> members; ///< by status
    GaugeMetric<0> view_version;
    CounterMetric<1> evictions; ///< by reason
    HistogramMetric probe_duration;
    GaugeMetric<0> lease_grants_missing;
    CounterMetric<0> held_turns;

    GaugeMetric<0> store_contact_age;
    CounterMetric<0> store_rollbacks;
    CounterMetric<1> store_errors; ///< by kind
    HistogramMetric commit_duration;

    GaugeMetric<1> grains;        ///< by type
    CounterMetric<2> activations; ///< by type and outcome
    CounterMetric<2> migrations;  ///< by reason and outcome
    HistogramMetric migration_frozen;
    GaugeMetric<0> load;
    HistogramMetric reminder_delay;
    CounterMetric<1> posts;        ///< by event
    AgeMetric oldest_post;         ///< by the wall clock
    CounterMetric<1> refused_asks; ///< by queue

    GaugeMetric<1> sessions; ///< by role
    GaugeMetric<0> sessions_single_copy;
    CounterMetric<1> sessions_lost; ///< by reason

    CounterMetric<0> spans_exported;
    CounterMetric<1> spans_dropped; ///< by reason

    GaugeMetric<0> clients;
};

} // namespace janus::detail
