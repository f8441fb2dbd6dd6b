#pragma once
// The counters, gauges and histograms in which metrics are recorded. A family has one series for
// each combination of label values. Any thread may use them.

#include <algorithm>
#include <array>
#include <atomic>
#include <cstdint>
#include <deque>
#include <memory>
#include <numeric>
#include <optional>
#include <set>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

// -- values
// The values of a metric at one moment, as plain data. The writers of `/metrics` and the dashboard
// read metrics in this form.

enum class MetricType : std::uint8_t { counter, gauge, histogram };

/// Identifies a sampled span of a trace.
struct ExemplarIds {
    std::array<std::uint8_t, 16> trace;
    std::array<std::uint8_t, 8> span;
};

/// An observation that was made in a sampled span. It leads from a histogram to a trace.
struct Exemplar {
    ExemplarIds ids;
    double value;
};

/// The values of a metric for one combination of label values.
struct SeriesValues {
    /// Returns the number of observations of a histogram.
    double count() const { return std::accumulate(buckets.begin(), buckets.end(), 0.0); }

    /// One value for each of the metric's `label_names`.
    std::vector<std::string> labels;
    /// The value of a counter or gauge, or the sum of a histogram's observations.
    double value = 0;
    /// The observations in each bucket of a histogram, without those of the buckets before it. The
    /// last bucket has no upper bound.
    std::vector<double> buckets = {};
    /// The latest exemplar of each bucket. It is empty if no bucket has one.
    std::vector<std::optional<Exemplar>> exemplars = {};
};

/// One metric with all its series.
struct MetricValues {
    std::string name;
    std::string help;
    MetricType type;
    std::vector<std::string> label_names = {};
    /// The inclusive upper bounds of a histogram's buckets, in ascending order.
    std::vector<double> bounds = {};
    /// Sorted by their labels.
    std::vector<SeriesValues> series = {};
};

// -- series

/// One value for each label of a metric, in the order of the labels.
using LabelValues = std::span<std::string_view const>;

/// Returns the sampled span in which the calling thread is running, if there is one.
using ExemplarSource = std::optional<ExemplarIds> (*)() noexcept;

// A MetricSeries holds the numbers of a metric for one combination of label values. Any thread may
// use it. Counters and histograms are kept in several stripes, each on cache lines of its own, so
// that threads seldom write to the same line. A reader adds the stripes up.
class MetricSeries : public std::enable_shared_from_this<MetricSeries> {
public:
    /// `bounds` is empty unless the type is `histogram`, and must outlive the series.
    MetricSeries(MetricType type, LabelValues labels, std::span<double const> bounds);

    /// Makes all histograms record exemplars. The source holds no state of a node, so it is set for
    /// the whole process.
    static void set_exemplar_source(ExemplarSource source) noexcept;

    /// Changes a counter or a gauge.
    void add(double amount) noexcept;
    /// Replaces the value of a gauge.
    void set(double value) noexcept;
    /// Records in a histogram that `value` was observed `times` times.
    void observe(double value, double times = 1);
    /// Records a duration as a number of seconds.
    void observe(Duration duration, double times = 1)
    {
        observe(static_cast<double>(duration.nanoseconds()) / 1e9, times);
    }

    std::vector<std::string> const& labels() const noexcept { return labels_; }
    SeriesValues values() const;

private:
    static constexpr std::size_t numbers_per_line = 8;
    struct alignas(numbers_per_line * sizeof(double)) CacheLine {
        std::array<std::atomic<double>, numbers_per_line> numbers{};
    };

    // Number 0 of a stripe is the value or the sum. The counts of the buckets follow it.
    std::atomic<double>& number(std::size_t stripe, std::size_t index) const noexcept;
    double total(std::size_t index) const noexcept;
    std::size_t own_stripe() const noexcept;

    std::vector<std::string> const labels_;
    std::span<double const> const bounds_;
    std::size_t const bucket_count_;
    std::size_t const stripe_count_;
    std::size_t const lines_per_stripe_;
    std::unique_ptr<CacheLine[]> const lines_;

    mutable Lock exemplars_lock_;
    std::vector<std::optional<Exemplar>> exemplars_;
};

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

// SeriesTable finds the series of one metric by their label values, and limits their number. It is
// a hash table to which entries are only ever added, so finding an existing series takes no lock.
// Any thread may use it.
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

// -- the families of the runtime
// They record nothing until they are enabled, so that a node without `--admin` pays one load for an
// update.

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

    std::unique_ptr<SeriesTable> table_;  // null until the family is enabled
    MetricSeries* only_series_ = nullptr; // null if the family has labels

private:
    MetricShape shape_;
    std::vector<MetricLabel> const labels_;
    MetricWarning const warn_;
    std::atomic<bool> is_enabled_{false};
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

/// A counter of events, a gauge whose value can rise and fall, or a histogram of durations, which
/// are shown in seconds. Each update ends with one value for each label, in the order of the
/// labels.
template <MetricType type, std::size_t label_count> class RuntimeMetric : public MetricFamily {
public:
    RuntimeMetric(Registry& registry, std::string_view name, std::string_view help,
                  std::array<MetricLabel, label_count> const& labels = {})
        : MetricFamily(registry, type, name, help, labels)
    {}

    /// Counts one event.
    template <class... Values> void increment(Values const&... labels)
    {
        static_assert(type == MetricType::counter);
        add(1, labels...);
    }
    /// Counts several events, or changes a gauge by an amount that may be negative.
    template <class... Values> void add(double amount, Values const&... labels)
    {
        static_assert(type != MetricType::histogram);
        if (is_enabled()) {
            series(labels...).add(amount);
        }
    }
    /// Replaces the value of a gauge.
    template <class... Values> void set(double value, Values const&... labels)
    {
        static_assert(type == MetricType::gauge);
        if (is_enabled()) {
            series(labels...).set(value);
        }
    }
    /// Records one duration.
    template <class... Values> void observe(Duration duration, Values const&... labels)
    {
        observe_sample(duration, 1, labels...);
    }
    /// Records a duration that was sampled from `weight` events.
    template <class... Values>
    void observe_sample(Duration duration, double weight, Values const&... labels)
    {
        static_assert(type == MetricType::histogram);
        if (is_enabled()) {
            series(labels...).observe(duration, weight);
        }
    }

    template <class... Values> SeriesHandle handle(Values const&... labels)
    {
        return is_enabled() ? SeriesHandle(series(labels...)) : SeriesHandle();
    }
    /// Returns a series, which lives as long as the metric. The metric must be enabled.
    template <class... Values> MetricSeries& series(Values const&... labels)
    {
        static_assert(sizeof...(Values) == label_count);
        if constexpr (label_count == 0) {
            return *only_series_;
        } else {
            return table_->series(std::array<std::string_view, label_count>{labels...});
        }
    }
};

template <std::size_t labels> using CounterMetric = RuntimeMetric<MetricType::counter, labels>;
template <std::size_t labels> using GaugeMetric = RuntimeMetric<MetricType::gauge, labels>;
template <std::size_t labels>
using LabelledHistogramMetric = RuntimeMetric<MetricType::histogram, labels>;
using HistogramMetric = LabelledHistogramMetric<0>;

// AgeMetric is a gauge that shows for how long the oldest of some items has been waiting. Any
// thread may use it.
class AgeMetric final : public GaugeMetric<0> {
public:
    /// Counts as waiting for as long as it exists. The metric must outlive it.
    class Item {
    public:
        Item(AgeMetric& metric, Timestamp waiting_since) : metric_(metric)
        {
            LockGuard const guard(metric_.items_lock_);
            entry_ = metric_.start_times_.insert(waiting_since);
        }
        Item(Item const&) = delete;
        Item& operator=(Item const&) = delete;
        ~Item()
        {
            LockGuard const guard(metric_.items_lock_);
            metric_.start_times_.erase(entry_);
        }

    private:
        AgeMetric& metric_;
        std::multiset<Timestamp>::iterator entry_;
    };

    using RuntimeMetric::RuntimeMetric;

    std::size_t item_count()
    {
        LockGuard const guard(items_lock_);
        return start_times_.size();
    }
    /// Sets the gauge to the age of the oldest item, or to 0 if there is none.
    void update(Timestamp now)
    {
        LockGuard const guard(items_lock_);
        Timestamp const oldest = start_times_.empty() ? now : std::min(*start_times_.begin(), now);
        set(static_cast<double>((now - oldest).millis()) / 1e3);
    }

private:
    Lock items_lock_;
    std::multiset<Timestamp> start_times_;
};

} // namespace janus::detail
