#pragma once
// What a node measures for Prometheus. docs/guides/operating.md explains each metric to operators.

#include "observe/metric_family.hpp"
#include "observe/program_metrics.hpp"

namespace janus::detail {

/// Returns the label `type`, whose series exist from the start for all grain types.
MetricLabel grain_type_label();

/// Holds the metrics of the core, and lists those of the other components and of the program. A
/// label never holds a grain's key or an address. Any thread may use the metrics.
class Metrics {
    MetricFamily::Registry registry_; // first, because the members below add themselves to it
    ProgramMetrics::Ownership const program_;

public:
    explicit Metrics(MetricWarning warn = nullptr);

    /// Returns the list to which a component adds its metrics, at the stage `objects` of the node.
    /// They must live as long as the node's runtime.
    MetricFamily::Registry& registry() noexcept { return registry_; }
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
    /// Returns the metrics of all components, followed by the program's metrics.
    std::vector<MetricValues> values() const;
    /// Returns `values` in the text format 0.0.4 of Prometheus.
    std::string text() const;

    LabelledHistogramMetric<1> actor_turn_duration; ///< by type
    CounterMetric<1> actor_crashes;                 ///< by type
    CounterMetric<0> backpressure_waits;
    CounterMetric<1> dead_letters;  ///< by reason
    CounterMetric<1> refused_asks;  ///< by queue
    CounterMetric<1> spans_dropped; ///< by reason
};

} // namespace janus::detail
