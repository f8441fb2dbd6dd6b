// Implements janus/metrics.hpp, whose handles update the metrics of the running actor's node.

#include "message/runtime.hpp"

#include <algorithm>
#include <cmath>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/log.hpp>
#include <janus/metrics.hpp>

#include "message/observation/request_trace.hpp"
#include "scheduler/this_thread.hpp"
#include "values/utf8.hpp"

namespace janus::detail {

namespace {

std::optional<ExemplarIds> sampled_span_ids() noexcept
{
    std::optional<SpanContext> const span = latest_span();
    if (!span || !span->is_sampled()) {
        return std::nullopt;
    }
    std::string const bytes = span->to_bytes(); // which begin with the two ids
    ExemplarIds ids{};
    std::copy_n(bytes.data(), ids.trace.size(), ids.trace.begin());
    std::copy_n(bytes.data() + ids.trace.size(), ids.span.size(), ids.span.begin());
    return ids;
}

} // namespace

void warn_about_metric(std::string_view line)
{
    janus::log::warn(line);
}

void record_exemplars() noexcept
{
    MetricSeries::set_exemplar_source(&sampled_span_ids);
}

} // namespace janus::detail

namespace janus::metrics {

namespace {

using detail::MetricDeclaration;
using detail::MetricType;

// Finds the series for one call of a metric's method, and checks the arguments of the call.
class MetricCall {
public:
    MetricCall(MetricDeclaration const* metric, Labels const& labels, std::source_location where)
        : metric_(metric), labels_(labels), where_(where)
    {
        if (metric == nullptr) {
            panic("",
                  "this metric was not declared; declare it with `metrics.counter`, "
                  "`metrics.gauge` or `metrics.histogram`",
                  where);
        }
        if (labels.size() != metric->label_names.size()) {
            panic("",
                  fmt::format("the metric `{}` has the labels [{}], so it needs {} label "
                              "values and not {}",
                              metric->name, fmt::join(metric->label_names, ", "),
                              metric->label_names.size(), labels.size()),
                  where);
        }
    }

    detail::MetricSeries& series() { return table().series(labels_.values()); }

    // Reading a series does not create it.
    detail::SeriesValues values()
    {
        detail::MetricSeries const* const found = table().find(labels_.values());
        return found != nullptr ? found->values() : detail::SeriesValues();
    }

    // A sum could never recover from an infinite amount or from NaN.
    double finite(Amount amount) const
    {
        if (!std::isfinite(amount.value)) {
            refuse(amount, "a finite number");
        }
        return amount.value;
    }

    [[noreturn]] void refuse(Amount amount, std::string_view expected) const
    {
        panic("",
              fmt::format("the metric `{}` needs {}, but has got {}", metric_->name, expected,
                          amount.value),
              where_);
    }

private:
    detail::SeriesTable& table()
    {
        if (detail::Cell const* const cell = detail::this_thread().cell) [[likely]] {
            return cell->runtime->metrics.program().table_of(*metric_);
        }
        of_process_ = detail::ProgramMetrics::of_process(&detail::warn_about_metric);
        return of_process_->table_of(*metric_);
    }

    MetricDeclaration const* const metric_;
    Labels const& labels_;
    std::source_location const where_;
    std::shared_ptr<detail::ProgramMetrics> of_process_; // the node may end during the call
};

MetricDeclaration declaration_of(MetricType type, String const& name, String const& help,
                                 List<String> const& labels)
{
    MetricDeclaration declaration{type, name.to_std(), detail::as_utf8(help.view()), {}};
    for (String const& label : labels) {
        declaration.label_names.push_back(label.to_std());
    }
    return declaration;
}

} // namespace

String Metric::to_text() const
{
    return declaration_ != nullptr ? String(declaration_->name) : String("an undeclared metric");
}

void Counter::increment(Labels const& labels, Where where) const
{
    MetricCall(declaration_, labels, where).series().add(1);
}

void Counter::add(Amount amount, Labels const& labels, Where where) const
{
    MetricCall call(declaration_, labels, where);
    if (call.finite(amount) < 0) {
        call.refuse(amount, "an amount that is not negative, because it is a counter");
    }
    call.series().add(amount.value);
}

double Counter::value(Labels const& labels, Where where) const
{
    return MetricCall(declaration_, labels, where).values().value;
}

void Gauge::set(Amount amount, Labels const& labels, Where where) const
{
    MetricCall(declaration_, labels, where).series().set(amount.value);
}

void Gauge::add(Amount amount, Labels const& labels, Where where) const
{
    MetricCall call(declaration_, labels, where);
    double const change = call.finite(amount);
    call.series().add(change);
}

double Gauge::value(Labels const& labels, Where where) const
{
    return MetricCall(declaration_, labels, where).values().value;
}

void Histogram::observe(Amount amount, Labels const& labels, Where where) const
{
    MetricCall call(declaration_, labels, where);
    double const observed = call.finite(amount);
    call.series().observe(observed);
}

std::int64_t Histogram::count(Labels const& labels, Where where) const
{
    return static_cast<std::int64_t>(MetricCall(declaration_, labels, where).values().count());
}

double Histogram::sum(Labels const& labels, Where where) const
{
    return MetricCall(declaration_, labels, where).values().value;
}

Counter counter(String const& name, String const& help, List<String> const& labels,
                std::source_location where)
{
    return Counter(declare_metric(declaration_of(MetricType::counter, name, help, labels), where));
}

Gauge gauge(String const& name, String const& help, List<String> const& labels,
            std::source_location where)
{
    return Gauge(declare_metric(declaration_of(MetricType::gauge, name, help, labels), where));
}

Histogram histogram(String const& name, String const& help, List<String> const& labels,
                    List<double> const& buckets, std::source_location where)
{
    MetricDeclaration declaration = declaration_of(MetricType::histogram, name, help, labels);
    if (buckets.is_empty()) {
        declaration.bounds.assign(detail::duration_bounds.begin(), detail::duration_bounds.end());
    } else {
        declaration.bounds.assign(buckets.begin(), buckets.end());
    }
    return Histogram(declare_metric(std::move(declaration), where));
}

} // namespace janus::metrics
