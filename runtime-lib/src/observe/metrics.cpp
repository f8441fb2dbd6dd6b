#include "observe/metrics.hpp"

#include <fmt/core.h>

#include "observe/log_line.hpp"

namespace janus::detail {

namespace {

std::string labels_text(Metrics::Labels labels)
{
    std::string text;
    for (auto const& [name, value] : labels) {
        text += fmt::format("{}{}={}", text.empty() ? '{' : ',', name, json_quoted(value));
    }
    return text.empty() ? text : text + '}';
}

} // namespace

Metrics::Family& Metrics::family(std::string_view name, std::string_view type)
{
    return families_.try_emplace(std::string(name), Family{type, {}}).first->second;
}

void Metrics::count(std::string_view counter, Labels labels, double by)
{
    if (is_enabled()) {
        LockGuard const guard(lock_);
        family(counter, "counter").series[labels_text(labels)] += by;
    }
}

void Metrics::set(std::string_view gauge, Labels labels, double value)
{
    if (is_enabled()) {
        LockGuard const guard(lock_);
        family(gauge, "gauge").series[labels_text(labels)] = value;
    }
}

void Metrics::observe(std::string_view histogram, std::int64_t nanoseconds)
{
    static std::pair<double, std::string> const buckets[]{{0.001, R"(_bucket{le="0.001"})"},
                                                          {0.01, R"(_bucket{le="0.01"})"},
                                                          {0.1, R"(_bucket{le="0.1"})"},
                                                          {1, R"(_bucket{le="1"})"},
                                                          {10, R"(_bucket{le="10"})"}};
    if (!is_enabled()) {
        return;
    }
    double const seconds = static_cast<double>(nanoseconds) / 1e9;
    LockGuard const guard(lock_);
    auto& series = family(histogram, "histogram").series;
    for (auto const& [limit, name] : buckets) {
        series[name] += seconds <= limit ? 1 : 0;
    }
    series["_count"] += 1;
    series["_sum"] += seconds;
}

std::string Metrics::text()
{
    LockGuard const guard(lock_);
    std::string all;
    for (auto const& [name, family] : families_) {
        all += fmt::format("# TYPE janus_{} {}\n", name, family.type);
        for (auto const& [rest, value] : family.series) {
            if (rest == "_count") {
                all += fmt::format("janus_{}_bucket{{le=\"+Inf\"}} {}\n", name, value);
            }
            all += fmt::format("janus_{}{} {}\n", name, rest, value);
        }
    }
    return all;
}

} // namespace janus::detail
