#include "observe/metric_declarations.hpp"

#include <algorithm>
#include <cmath>
#include <deque>
#include <functional>
#include <tuple>

#include <fmt/format.h>

#include <janus/metrics.hpp>
#include <janus/values/panic.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

namespace {

constexpr std::size_t max_bucket_bounds = 64;

struct MetricDeclarations {
    Lock lock;
    std::deque<MetricDeclaration> all;
};

// The table is never destroyed, because a thread may still update a metric while the process exits.
MetricDeclarations& metric_declarations()
{
    static auto* const table = new MetricDeclarations;
    return *table;
}

bool is_prometheus_name(std::string_view name)
{
    constexpr std::string_view allowed =
        "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    return !name.empty() && name.find_first_not_of(allowed) == name.npos && name[0] > '9';
}

// The following functions return why a part of a declaration is invalid, or an empty string.

std::string problem_with_metric_name(MetricType type, std::string_view name)
{
    if (!is_prometheus_name(name)) {
        return "a name consists of ASCII letters, digits and `_`, and does not begin with a digit";
    }
    if (name.starts_with("janus_") || name.starts_with("process_") || name.starts_with("scrape_") ||
        name == "up") {
        return "`up` and names that begin with `janus_`, `process_` or `scrape_` are reserved";
    }
    if (type == MetricType::counter) {
        if (!name.ends_with("_total") || name == "_total") {
            return "the name of a counter ends in `_total`";
        }
        name.remove_suffix(std::string_view("_total").size());
    }
    for (std::string_view const suffix : {"_total", "_count", "_sum", "_bucket", "_created"}) {
        if (name.ends_with(suffix)) {
            return fmt::format("Prometheus reserves the suffix `{}` for other series", suffix);
        }
    }
    return {};
}

std::string problem_with_label_names(std::vector<std::string> const& names)
{
    if (names.size() > metrics::Labels::max_size) {
        return fmt::format("a metric has at most {} labels", metrics::Labels::max_size);
    }
    for (std::string const& name : names) {
        if (!is_prometheus_name(name)) {
            return fmt::format("the label `{}` must consist of ASCII letters, digits and `_`, and "
                               "must not begin with a digit",
                               name);
        }
        if (name == "instance" || name == "job" || name == "le" || name == "quantile" ||
            name.starts_with("__")) {
            return fmt::format("Prometheus reserves the label `{}`", name);
        }
        if (std::ranges::count(names, name) > 1) {
            return fmt::format("the label `{}` is listed twice", name);
        }
    }
    return {};
}

std::string problem_with_declaration(MetricDeclaration const& metric)
{
    if (std::string problem = problem_with_metric_name(metric.type, metric.name);
        !problem.empty()) {
        return problem;
    }
    if (metric.help.empty()) {
        return "the help text is empty";
    }
    if (metric.bounds.size() > max_bucket_bounds) {
        return fmt::format("a histogram has at most {} buckets", max_bucket_bounds);
    }
    if (!std::ranges::all_of(metric.bounds, [](double bound) { return std::isfinite(bound); }) ||
        std::ranges::adjacent_find(metric.bounds, std::greater_equal()) != metric.bounds.end()) {
        return "the buckets must be finite numbers in ascending order";
    }
    return problem_with_label_names(metric.label_names);
}

// OpenMetrics names a counter without its suffix, so `x_total` and `x` cannot both exist.
std::string_view family_name_of(MetricDeclaration const& metric)
{
    std::string_view const name = metric.name;
    return metric.type == MetricType::counter ? name.substr(0, name.rfind("_total")) : name;
}

bool is_same_declaration(MetricDeclaration const& a, MetricDeclaration const& b)
{
    return std::tie(a.type, a.name, a.help, a.label_names, a.bounds) ==
           std::tie(b.type, b.name, b.help, b.label_names, b.bounds);
}

} // namespace

MetricDeclaration const& declare_metric(MetricDeclaration declaration, std::source_location where)
{
    auto const refuse = [&](std::string_view reason) {
        panic("", fmt::format("cannot declare the metric `{}`: {}", declaration.name, reason),
              where);
    };
    if (std::string const problem = problem_with_declaration(declaration); !problem.empty()) {
        refuse(problem);
    }
    MetricDeclarations& table = metric_declarations();
    LockGuard const guard(table.lock);
    auto const earlier = std::ranges::find(table.all, family_name_of(declaration), family_name_of);
    if (earlier != table.all.end()) {
        if (!is_same_declaration(*earlier, declaration)) {
            refuse(fmt::format("`{}` is already declared in another way", earlier->name));
        }
        return *earlier;
    }
    if (table.all.size() == max_declared_metrics) {
        refuse(fmt::format("a program has at most {} metrics", max_declared_metrics));
    }
    declaration.index = table.all.size();
    return table.all.emplace_back(std::move(declaration));
}

std::vector<MetricDeclaration const*> declared_metrics()
{
    MetricDeclarations& table = metric_declarations();
    LockGuard const guard(table.lock);
    std::vector<MetricDeclaration const*> all;
    for (MetricDeclaration const& declaration : table.all) {
        all.push_back(&declaration);
    }
    return all;
}

} // namespace janus::detail
