#pragma once
// ProgramMetrics holds one node's values of the metrics that the program has declared. Unlike the
// runtime's own metrics they are always recorded, so that a test can read them. Any thread may use
// them.

#include <array>
#include <atomic>
#include <memory>
#include <vector>

#include "observe/metric_declarations.hpp"
#include "observe/series_table.hpp"

namespace janus::detail {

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

} // namespace janus::detail
