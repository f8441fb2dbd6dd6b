#pragma once
// Counters, gauges and histograms in the text format 0.0.4 of Prometheus. Any thread may use them.

#include <array>
#include <atomic>
#include <cstdint>
#include <initializer_list>
#include <map>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// A label with the values that it can have. The texts must outlive the metric.
struct MetricLabel {
    std::string_view name;
    /// If there are none, the values are the names of the program's grain types.
    std::vector<std::string_view> values;
};

/// All series of one name. Until the family is enabled, an update costs one load and is dropped.
class MetricFamily {
public:
    /// The families of one node. A family adds itself when it is constructed.
    using Registry = std::vector<MetricFamily*>;

    MetricFamily(MetricFamily const&) = delete;
    MetricFamily& operator=(MetricFamily const&) = delete;

    /// Creates a series with the value 0 for each combination of label values, and starts to
    /// record.
    void enable(std::span<std::string_view const> grain_types);
    /// Returns whether updates are recorded, so that a caller can skip an expensive measurement.
    bool is_enabled() const noexcept { return is_enabled_.load(std::memory_order_acquire); }
    /// Returns the HELP line, the TYPE line and the samples.
    std::string text();

protected:
    enum class Type : std::uint8_t { counter, gauge, histogram };
    using LabelValues = std::initializer_list<std::string_view>;

    MetricFamily(Registry& registry, Type type, std::string_view name, std::string_view help,
                 std::span<MetricLabel const> labels);
    ~MetricFamily() = default;

    void add_to_series(LabelValues values, double amount);
    void set_series(LabelValues values, double value);
    void record_seconds(double seconds);

private:
    // The upper bounds of a histogram's buckets, without the last one, which is infinite.
    static constexpr std::array<double, 5> bucket_seconds{0.001, 0.01, 0.1, 1, 10};

    double& series_for(LabelValues values);
    std::string histogram_samples() const;

    Type const type_;
    std::string_view const name_;
    std::string_view const help_;
    std::vector<MetricLabel> const labels_;
    std::atomic<bool> is_enabled_{false};

    Lock lock_;
    std::map<std::string, double> series_; // of a counter or gauge, by the text of their labels
    std::array<std::uint64_t, bucket_seconds.size() + 1> bucket_counts_{}; // not cumulative
    double sum_seconds_ = 0;
};

/// A number of events. Each update takes one value for each label, in the order of the labels.
template <std::size_t label_count> class CounterMetric final : public MetricFamily {
public:
    CounterMetric(Registry& registry, std::string_view name, std::string_view help,
                  std::array<MetricLabel, label_count> const& labels = {})
        : MetricFamily(registry, Type::counter, name, help, labels)
    {}

    /// Counts one event.
    template <class... Values> void increment(Values const&... values)
    {
        static_assert(sizeof...(Values) == label_count);
        if (is_enabled()) {
            add_to_series({values...}, 1);
        }
    }
};

/// A value that can rise and fall. Each update takes one value for each label after the number.
template <std::size_t label_count> class GaugeMetric final : public MetricFamily {
public:
    GaugeMetric(Registry& registry, std::string_view name, std::string_view help,
                std::array<MetricLabel, label_count> const& labels = {})
        : MetricFamily(registry, Type::gauge, name, help, labels)
    {}

    /// Replaces the value.
    template <class... Values> void set(double value, Values const&... values)
    {
        static_assert(sizeof...(Values) == label_count);
        if (is_enabled()) {
            set_series({values...}, value);
        }
    }
    /// Changes the value by an amount that may be negative.
    template <class... Values> void add(double amount, Values const&... values)
    {
        static_assert(sizeof...(Values) == label_count);
        if (is_enabled()) {
            add_to_series({values...}, amount);
        }
    }
};

/// A distribution of durations, which is shown in seconds.
class HistogramMetric final : public MetricFamily {
public:
    HistogramMetric(Registry& registry, std::string_view name, std::string_view help)
        : MetricFamily(registry, Type::histogram, name, help, {})
    {}

    /// Records one duration.
    void observe(Duration duration)
    {
        if (is_enabled()) {
            record_seconds(static_cast<double>(duration.nanoseconds()) / 1e9);
        }
    }
};

} // namespace janus::detail
