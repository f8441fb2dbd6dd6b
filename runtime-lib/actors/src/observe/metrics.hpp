#pragma once
// The metrics of a node: those of the runtime and those that the program has declared, and their
// text formats for Prometheus. docs/reference/operations.md explains each metric.

#include <array>
#include <atomic>
#include <memory>
#include <source_location>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include "observe/metric_family.hpp"

namespace janus::detail {

// -- the metrics of the program
// The metrics that a program has declared. Like the tables of types, the declarations belong to the
// process and are never destroyed; their values belong to each node. Any thread may call these
// functions.

/// The limit keeps names that are computed from a program's input from using up the memory.
inline constexpr std::size_t max_declared_metrics = 1'000;

/// The arguments of `metrics::counter`, `metrics::gauge` or `metrics::histogram`.
struct MetricDeclaration {
    MetricType type;
    std::string name;
    std::string help;
    std::vector<std::string> label_names;
    std::vector<double> bounds = {};
    std::size_t index = 0; // the position among all declarations; set by `declare_metric`
};

/// Returns the stored declaration. Repeating a declaration returns the first one. Panics if the
/// declaration is invalid, or if it differs from an earlier one with the same name. The transpiler
/// checks literals by the same rules, and tests/tools/driver/metrics.sh checks that the two agree.
MetricDeclaration const& declare_metric(MetricDeclaration declaration, std::source_location where);

// ProgramMetrics holds one node's values of the metrics that the program has declared. Unlike the
// runtime's own metrics they are always recorded, so that a test can read them. Any thread may use
// them.
class ProgramMetrics {
public:
    /// Gives a node its metrics for as long as the object exists. A node that starts while no other
    /// one holds the process's own metrics takes those, as it does with module-level variables.
    class Ownership {
    public:
        explicit Ownership(MetricWarning warn);
        Ownership(Ownership const&) = delete;
        Ownership& operator=(Ownership const&) = delete;
        ~Ownership();

        ProgramMetrics& operator*() const noexcept { return *metrics_; }

    private:
        std::shared_ptr<ProgramMetrics> metrics_;
    };

    explicit ProgramMetrics(MetricWarning warn) : warn_(warn) {}

    /// Returns the metrics for a thread that runs no actor. They are those of the first node, or
    /// become those of the next node that starts.
    static std::shared_ptr<ProgramMetrics> of_process(MetricWarning warn);

    SeriesTable& table_of(MetricDeclaration const& metric)
    {
        SeriesTable* const table = by_index_[metric.index].load(std::memory_order_acquire);
        return table != nullptr ? *table : add_table(metric);
    }
    /// Returns every declared metric, including those that this node has never updated.
    std::vector<MetricValues> values();

private:
    SeriesTable& add_table(MetricDeclaration const& metric);

    MetricWarning const warn_;
    std::array<std::atomic<SeriesTable*>, max_declared_metrics> by_index_{};
    Lock lock_; // serialises additions
    std::vector<std::unique_ptr<SeriesTable>> tables_;
};

// -- all metrics of a node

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

    ProgramMetrics& program() const noexcept { return *program_; }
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

// -- the two text formats that Prometheus scrapes

/// Only OpenMetrics can carry exemplars. In the classic format, one would fail the whole scrape.
enum class ExpositionFormat : std::uint8_t { classic, open_metrics };

/// Chooses the format for the value of an Accept header. The result is the classic format unless
/// the header names OpenMetrics with a weight that no other text format exceeds.
ExpositionFormat format_accepted_by(std::string_view accept);
/// Returns the value of the Content-Type header for the format.
std::string_view content_type_of(ExpositionFormat format);
/// Returns the text format 0.0.4 of Prometheus, or OpenMetrics 1.0.0.
std::string exposition(std::span<MetricValues const> metrics, ExpositionFormat format);

} // namespace janus::detail
