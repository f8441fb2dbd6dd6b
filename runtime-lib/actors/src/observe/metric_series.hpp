#pragma once
// A MetricSeries holds the numbers of a metric for one combination of label values. Any thread may
// use it. Counters and histograms are kept in several stripes, each on cache lines of its own, so
// that threads seldom write to the same line. A reader adds the stripes up.

#include <array>
#include <atomic>
#include <memory>
#include <span>
#include <string>
#include <string_view>
#include <vector>

#include <janus/values/time_values.hpp>

#include "observe/metric_values.hpp"
#include "seams/lock.hpp"

namespace janus::detail {

/// One value for each label of a metric, in the order of the labels.
using LabelValues = std::span<std::string_view const>;

/// Returns the sampled span in which the calling thread is running, if there is one.
using ExemplarSource = std::optional<ExemplarIds> (*)() noexcept;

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

} // namespace janus::detail
