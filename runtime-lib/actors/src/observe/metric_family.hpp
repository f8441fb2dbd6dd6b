#pragma once
// The counters, gauges and histograms of the runtime. They record nothing until they are enabled,
// so that a node without `--admin` pays one load for an update. Any thread may use them.

#include <array>
#include <atomic>
#include <memory>
#include <span>
#include <string_view>
#include <vector>

#include <janus/values/time_values.hpp>

#include "observe/series_table.hpp"

namespace janus::detail {

/// A label of a metric. The strings must outlive the metric.
struct MetricLabel {
    std::string_view name;
    /// The values whose series exist from the start. Any other value gets its series when it is
    /// first used.
    std::vector<std::string_view> values = {};
    /// Whether the names of the program's grain types take the place of `values`.
    bool has_grain_types = false;
};

/// The bounds of the runtime's histograms, in seconds. With three in each decade, an estimated
/// quantile is in the right third of its decade.
inline constexpr std::array duration_bounds{1e-5,   2.5e-5, 5e-5, 1e-4,  2.5e-4, 5e-4, 1e-3,
                                            2.5e-3, 5e-3,   0.01, 0.025, 0.05,   0.1,  0.25,
                                            0.5,    1.0,    2.5,  5.0,   10.0};

/// All series of one name.
class MetricFamily {
public:
    /// The families of one node. A family adds itself when it is constructed.
    struct Registry {
        MetricWarning warn = nullptr;
        std::vector<MetricFamily*> families = {};
    };

    MetricFamily(MetricFamily const&) = delete;
    MetricFamily& operator=(MetricFamily const&) = delete;

    /// Creates a series with the value 0 for each combination of the declared label values, and
    /// starts to record. A second call has no effect. Two threads must not call it at once.
    void enable(std::span<std::string_view const> grain_types);
    /// Returns whether updates are recorded, so that a caller can skip an expensive measurement.
    bool is_enabled() const noexcept { return is_enabled_.load(std::memory_order_acquire); }
    /// Returns the current values. There is no series until the family is enabled.
    MetricValues values() const;

protected:
    MetricFamily(Registry& registry, MetricType type, std::string_view name, std::string_view help,
                 std::span<MetricLabel const> labels);
    ~MetricFamily() = default;

    /// Returns the series with these label values. The family must be enabled.
    template <std::size_t label_count, class... Values> MetricSeries& at(Values const&... labels)
    {
        static_assert(sizeof...(Values) == label_count);
        if constexpr (label_count == 0) {
            return *only_series_;
        } else {
            return table_->series(std::array<std::string_view, label_count>{labels...});
        }
    }

private:
    MetricShape shape_;
    std::vector<MetricLabel> const labels_;
    MetricWarning const warn_;
    std::atomic<bool> is_enabled_{false};
    std::unique_ptr<SeriesTable> table_;  // null until the family is enabled
    MetricSeries* only_series_ = nullptr; // null if the family has labels
};

/// Refers to one series of a counter or gauge, so that an update need not look it up. It may
/// outlive the node. If the metric was not enabled when the handle was made, it does nothing.
class SeriesHandle {
public:
    SeriesHandle() = default;
    explicit SeriesHandle(MetricSeries& series) : series_(series.shared_from_this()) {}

    void add(double amount) const noexcept
    {
        if (series_ != nullptr) {
            series_->add(amount);
        }
    }

private:
    std::shared_ptr<MetricSeries> series_;
};

/// A number of events. Each update takes one value for each label, in the order of the labels.
template <std::size_t label_count> class CounterMetric final : public MetricFamily {
public:
    CounterMetric(Registry& registry, std::string_view name, std::string_view help,
                  std::array<MetricLabel, label_count> const& labels = {})
        : MetricFamily(registry, MetricType::counter, name, help, labels)
    {}

    /// Counts one event.
    template <class... Values> void increment(Values const&... labels) { add(1, labels...); }
    /// Counts several events.
    template <class... Values> void add(double amount, Values const&... labels)
    {
        if (is_enabled()) {
            at<label_count>(labels...).add(amount);
        }
    }
    template <class... Values> SeriesHandle handle(Values const&... labels)
    {
        return is_enabled() ? SeriesHandle(at<label_count>(labels...)) : SeriesHandle();
    }
    /// Returns a series, which lives as long as the metric. The metric must be enabled.
    template <class... Values> MetricSeries& series(Values const&... labels)
    {
        return at<label_count>(labels...);
    }
};

/// A value that can rise and fall. Each update takes one value for each label after the number.
template <std::size_t label_count> class GaugeMetric : public MetricFamily {
public:
    GaugeMetric(Registry& registry, std::string_view name, std::string_view help,
                std::array<MetricLabel, label_count> const& labels = {})
        : MetricFamily(registry, MetricType::gauge, name, help, labels)
    {}

    /// Replaces the value.
    template <class... Values> void set(double value, Values const&... labels)
    {
        if (is_enabled()) {
            at<label_count>(labels...).set(value);
        }
    }
    /// Changes the value by an amount that may be negative.
    template <class... Values> void add(double amount, Values const&... labels)
    {
        if (is_enabled()) {
            at<label_count>(labels...).add(amount);
        }
    }
    template <class... Values> SeriesHandle handle(Values const&... labels)
    {
        return is_enabled() ? SeriesHandle(at<label_count>(labels...)) : SeriesHandle();
    }
};

/// A distribution of durations, which is shown in seconds.
template <std::size_t label_count> class LabelledHistogramMetric final : public MetricFamily {
public:
    LabelledHistogramMetric(Registry& registry, std::string_view name, std::string_view help,
                            std::array<MetricLabel, label_count> const& labels = {})
        : MetricFamily(registry, MetricType::histogram, name, help, labels)
    {}

    /// Records one duration.
    template <class... Values> void observe(Duration duration, Values const&... labels)
    {
        observe_sample(duration, 1, labels...);
    }
    /// Records a duration that was sampled from `weight` events.
    template <class... Values>
    void observe_sample(Duration duration, double weight, Values const&... labels)
    {
        if (is_enabled()) {
            series(labels...).observe(duration, weight);
        }
    }
    /// Returns a series, which lives as long as the metric. The metric must be enabled.
    template <class... Values> MetricSeries& series(Values const&... labels)
    {
        return at<label_count>(labels...);
    }
};

using HistogramMetric = LabelledHistogramMetric<0>;

} // namespace janus::detail
