#pragma once
// The values of a metric at one moment, as plain data. The writers of `/metrics` and the dashboard
// read metrics in this form.

#include <array>
#include <cstdint>
#include <numeric>
#include <optional>
#include <string>
#include <vector>

namespace janus::detail {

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

} // namespace janus::detail
