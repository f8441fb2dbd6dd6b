#include "observe/metric_family.hpp"

namespace janus::detail {

MetricFamily::MetricFamily(Registry& registry, MetricType type, std::string_view name,
                           std::string_view help, std::span<MetricLabel const> labels)
    : shape_{type, name, help, {}, {}}, labels_(labels.begin(), labels.end()), warn_(registry.warn)
{
    for (MetricLabel const& label : labels) {
        shape_.label_names.push_back(label.name);
    }
    if (type == MetricType::histogram) {
        shape_.bounds = duration_bounds;
    }
    registry.families.push_back(this);
}

void MetricFamily::enable(std::span<std::string_view const> grain_types)
{
    if (is_enabled()) {
        return;
    }
    std::vector<std::vector<std::string_view>> combinations(1);
    for (MetricLabel const& label : labels_) {
        std::vector<std::vector<std::string_view>> longer;
        for (auto const& combination : combinations) {
            for (std::string_view const value :
                 label.has_grain_types ? grain_types : LabelValues(label.values)) {
                longer.emplace_back(combination).push_back(value);
            }
        }
        combinations = std::move(longer);
    }
    table_ = std::make_unique<SeriesTable>(shape_, warn_);
    for (auto const& combination : combinations) {
        table_->series(combination);
    }
    if (labels_.empty()) {
        only_series_ = table_->find({});
    }
    is_enabled_.store(true, std::memory_order_release);
}

MetricValues MetricFamily::values() const
{
    return is_enabled() ? table_->values() : SeriesTable(shape_, nullptr).values();
}

} // namespace janus::detail
