#pragma once
// SeriesTable finds the series of one metric by their label values, and limits their number. It is
// a hash table to which entries are only ever added, so finding an existing series takes no lock.
// Any thread may use it.

#include <array>
#include <atomic>
#include <deque>
#include <memory>
#include <string_view>

#include "observe/metric_series.hpp"

namespace janus::detail {

/// Writes a warning to the log.
using MetricWarning = void (*)(std::string_view line);

/// What never changes about a metric. The table does not copy what the views refer to.
struct MetricShape {
    MetricType type;
    std::string_view name;
    std::string_view help;
    std::vector<std::string_view> label_names;
    std::span<double const> bounds;
};

class SeriesTable {
public:
    /// These limits bound the memory of the node, and of the server that scrapes it.
    static constexpr std::size_t max_series = 1'000;
    static constexpr std::size_t max_label_bytes = 256;
    /// The value of every label in the series that takes the updates beyond the limits.
    static constexpr std::string_view overflow_value = "_other";

    /// `warn` may be null. It is called once, for the first update that exceeds a limit.
    SeriesTable(MetricShape shape, MetricWarning warn) : shape_(std::move(shape)), warn_(warn) {}

    /// Returns the series with these labels, or null if it has never been updated.
    MetricSeries* find(LabelValues labels) const noexcept;
    /// Returns the series with these labels, and adds it if it is new. Returns the overflow series
    /// instead if the table is full, or if a value is too long or is not UTF-8.
    MetricSeries& series(LabelValues labels);
    MetricValues values() const;

private:
    struct Entry {
        std::shared_ptr<MetricSeries> series;
        Entry const* next;
    };
    static constexpr std::size_t chain_count = 256; // a full table has four entries in each chain

    static std::size_t chain_of(LabelValues labels) noexcept;
    // Returns null if the series is new and the table already has `limit` of them.
    MetricSeries* add_series(LabelValues labels, std::size_t limit);
    MetricSeries& overflow_series(std::string_view reason);

    MetricShape const shape_;
    MetricWarning const warn_;
    std::array<std::atomic<Entry const*>, chain_count> chains_{};
    std::atomic<bool> is_full_{false};
    std::atomic<MetricSeries*> overflow_{nullptr};

    mutable Lock lock_; // serialises additions, and guards `entries_`
    std::deque<Entry> entries_;
};

} // namespace janus::detail
