#include "observe/program_metrics.hpp"

#include <utility>

namespace janus::detail {

namespace {

struct ProcessMetrics {
    Lock lock;
    std::shared_ptr<ProgramMetrics> metrics; // null until a thread or a node needs them
    bool is_owned = false;                   // whether a node holds `metrics`
};

// The object is never destroyed, because a thread may still update a metric while the process
// exits.
ProcessMetrics& process_metrics()
{
    static auto* const process = new ProcessMetrics;
    return *process;
}

} // namespace

ProgramMetrics::Ownership::Ownership(MetricWarning warn)
{
    ProcessMetrics& process = process_metrics();
    LockGuard const guard(process.lock);
    bool const is_first = !std::exchange(process.is_owned, true);
    metrics_ =
        is_first && process.metrics ? process.metrics : std::make_shared<ProgramMetrics>(warn);
    if (is_first) {
        process.metrics = metrics_;
    }
}

// The values end with their node, so that each test begins at 0.
ProgramMetrics::Ownership::~Ownership()
{
    ProcessMetrics& process = process_metrics();
    LockGuard const guard(process.lock);
    if (process.metrics == metrics_) {
        process.metrics = nullptr;
        process.is_owned = false;
    }
}

std::shared_ptr<ProgramMetrics> ProgramMetrics::of_process(MetricWarning warn)
{
    ProcessMetrics& process = process_metrics();
    LockGuard const guard(process.lock);
    if (process.metrics == nullptr) {
        process.metrics = std::make_shared<ProgramMetrics>(warn);
    }
    return process.metrics;
}

SeriesTable& ProgramMetrics::add_table(MetricDeclaration const& metric)
{
    LockGuard const guard(lock_);
    if (SeriesTable* const table = by_index_[metric.index].load(std::memory_order_relaxed)) {
        return *table;
    }
    MetricShape shape{metric.type,
                      metric.name,
                      metric.help,
                      {metric.label_names.begin(), metric.label_names.end()},
                      metric.bounds};
    SeriesTable& table =
        *tables_.emplace_back(std::make_unique<SeriesTable>(std::move(shape), warn_));
    if (metric.label_names.empty()) {
        table.series({}); // It exists from the start, so that `increase()` sees the first event.
    }
    by_index_[metric.index].store(&table, std::memory_order_release);
    return table;
}

std::vector<MetricValues> ProgramMetrics::values()
{
    std::vector<MetricValues> all;
    for (MetricDeclaration const* const metric : declared_metrics()) {
        all.push_back(table_of(*metric).values());
    }
    return all;
}

} // namespace janus::detail
