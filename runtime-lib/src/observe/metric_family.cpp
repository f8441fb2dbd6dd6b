#include "observe/metric_family.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>

#include <janus/string.hpp>

namespace janus::detail {

namespace {

// Appends `name="value"` to the labels of a series. The format has only these three escapes.
std::string with_label(std::string_view labels, std::string_view name, std::string_view value)
{
    String const escaped =
        String(value).replace("\\", "\\\\").replace("\"", "\\\"").replace("\n", "\\n");
    return fmt::format("{}{}{}=\"{}\"", labels, labels.empty() ? "" : ",", name, escaped.view());
}

} // namespace

MetricFamily::MetricFamily(Registry& registry, Type type, std::string_view name,
                           std::string_view help, std::span<MetricLabel const> labels)
    : type_(type), name_(name), help_(help), labels_(labels.begin(), labels.end())
{
    registry.push_back(this);
}

void MetricFamily::enable(std::span<std::string_view const> grain_types)
{
    std::map<std::string, double> series{{"", 0}};
    for (MetricLabel const& label : labels_) {
        std::map<std::string, double> longer;
        for (auto const& [labels, zero] : series) {
            for (std::string_view const value :
                 label.values.empty() ? grain_types : std::span(label.values)) {
                longer.emplace(with_label(labels, label.name, value), zero);
            }
        }
        series = std::move(longer);
    }
    LockGuard const guard(lock_);
    series_ = std::move(series);
    is_enabled_.store(true, std::memory_order_release);
}

// A value that was not declared gets a new series, because it may come from a newer node.
double& MetricFamily::series_for(LabelValues values)
{
    std::string labels;
    for (auto label = labels_.begin(); std::string_view const value : values) {
        labels = with_label(labels, (label++)->name, value);
    }
    return series_[labels];
}

void MetricFamily::add_to_series(LabelValues values, double amount)
{
    LockGuard const guard(lock_);
    series_for(values) += amount;
}

void MetricFamily::set_series(LabelValues values, double value)
{
    LockGuard const guard(lock_);
    series_for(values) = value;
}

void MetricFamily::record_seconds(double seconds)
{
    auto const bucket = std::ranges::lower_bound(bucket_seconds, seconds) - bucket_seconds.begin();
    LockGuard const guard(lock_);
    ++bucket_counts_[static_cast<std::size_t>(bucket)];
    sum_seconds_ += seconds;
}

std::string MetricFamily::histogram_samples() const
{
    std::string samples;
    std::uint64_t count = 0;
    for (std::size_t bucket = 0; bucket < bucket_counts_.size(); ++bucket) {
        // Prometheus 3 stores the bound 1 as `1.0`. Writing it so gives every version that label.
        // The format `{:#}` cannot do that, because fmt 12 writes `1.` for it.
        std::string bound = "+Inf";
        if (bucket < bucket_seconds.size()) {
            double const seconds = bucket_seconds[bucket];
            bound = fmt::format("{}{}", seconds, seconds == std::floor(seconds) ? ".0" : "");
        }
        count += bucket_counts_[bucket];
        samples += fmt::format("{}_bucket{{le=\"{}\"}} {}\n", name_, bound, count);
    }
    return fmt::format("{0}{1}_sum {2}\n{1}_count {3}\n", samples, name_, sum_seconds_, count);
}

std::string MetricFamily::text()
{
    constexpr std::array type_names{"counter", "gauge", "histogram"};
    std::string all = fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name_, help_,
                                  type_names[static_cast<std::size_t>(type_)]);
    LockGuard const guard(lock_);
    if (type_ == Type::histogram) {
        return all + histogram_samples();
    }
    for (auto const& [labels, value] : series_) {
        all += labels.empty() ? fmt::format("{} {}\n", name_, value)
                              : fmt::format("{}{{{}}} {}\n", name_, labels, value);
    }
    return all;
}

} // namespace janus::detail
