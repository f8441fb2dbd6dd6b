// Validates the metrics that a program declares, holds their values beside the runtime's own, and
// writes all of them in the text formats of Prometheus.

#include "observe/metrics.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <deque>
#include <iterator>
#include <tuple>
#include <utility>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/list.hpp>
#include <janus/metrics.hpp>
#include <janus/string.hpp>
#include <janus/values/panic.hpp>

#include "seams/lock.hpp"
#include "values/never_destroyed.hpp"

namespace janus::detail {

// -- the declarations of the program

namespace {

constexpr std::size_t max_bucket_bounds = 64;

struct MetricDeclarations {
    Lock lock;
    std::deque<MetricDeclaration> all;
};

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
    MetricDeclarations& table = never_destroyed<MetricDeclarations>();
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

// -- the values of those declarations

namespace {

struct ProcessMetrics {
    Lock lock;
    std::shared_ptr<ProgramMetrics> metrics; // null until a thread or a node needs them
    bool is_owned = false;                   // whether a node holds `metrics`
};

} // namespace

ProgramMetrics::Ownership::Ownership(MetricWarning warn)
{
    ProcessMetrics& process = never_destroyed<ProcessMetrics>();
    LockGuard const guard(process.lock);
    bool const is_first = !std::exchange(process.is_owned, true);
    metrics_ =
        is_first && process.metrics ? process.metrics : std::make_shared<ProgramMetrics>(warn);
    if (is_first) {
        process.metrics = metrics_;
    }
}

// The values end with their node, so that each test begins at 0.
ProgramMetrics::Ownership::~Ownership()
{
    ProcessMetrics& process = never_destroyed<ProcessMetrics>();
    LockGuard const guard(process.lock);
    if (process.metrics == metrics_) {
        process.metrics = nullptr;
        process.is_owned = false;
    }
}

std::shared_ptr<ProgramMetrics> ProgramMetrics::of_process(MetricWarning warn)
{
    ProcessMetrics& process = never_destroyed<ProcessMetrics>();
    LockGuard const guard(process.lock);
    if (process.metrics == nullptr) {
        process.metrics = std::make_shared<ProgramMetrics>(warn);
    }
    return process.metrics;
}

SeriesTable& ProgramMetrics::add_table(MetricDeclaration const& metric)
{
    LockGuard const guard(lock_);
    if (SeriesTable* const table = by_index_[metric.index].load(std::memory_order_relaxed)) {
        return *table;
    }
    MetricShape shape{metric.type,
                      metric.name,
                      metric.help,
                      {metric.label_names.begin(), metric.label_names.end()},
                      metric.bounds};
    SeriesTable& table =
        *tables_.emplace_back(std::make_unique<SeriesTable>(std::move(shape), warn_));
    if (metric.label_names.empty()) {
        table.series({}); // It exists from the start, so that `increase()` sees the first event.
    }
    by_index_[metric.index].store(&table, std::memory_order_release);
    return table;
}

std::vector<MetricValues> ProgramMetrics::values()
{
    std::vector<MetricDeclaration const*> declared;
    {
        MetricDeclarations& table = never_destroyed<MetricDeclarations>();
        LockGuard const guard(table.lock);
        for (MetricDeclaration const& declaration : table.all) {
            declared.push_back(&declaration);
        }
    }
    std::vector<MetricValues> all;
    for (MetricDeclaration const* const metric : declared) {
        all.push_back(table_of(*metric).values());
    }
    return all;
}

// -- all metrics of a node

MetricLabel grain_type_label()
{
    return {.name = "type", .has_grain_types = true};
}

Metrics::Metrics(MetricWarning warn)
    : registry_{warn}, program_(warn),
      actor_turn_duration(registry_, "janus_actor_turn_duration_seconds",
                          "Time for which an actor or grain occupies a worker without a break.",
                          {grain_type_label()}),
      actor_crashes(registry_, "janus_actor_crashes_total", "Crashes of actors and grains.",
                    {grain_type_label()}),
      backpressure_waits(registry_, "janus_backpressure_waits_total",
                         "Times that a sender had to wait because of a full mailbox."),
      dead_letters(registry_, "janus_dead_letters_total",
                   "Messages that were dropped without being handled.",
                   {MetricLabel{"reason", {"gone", "full", "unhandled", "failed"}}}),
      refused_asks(registry_, "janus_refused_asks_total",
                   "Asks that this node has refused with Overloaded.",
                   {MetricLabel{"queue", {"mailbox", "store", "link"}}}),
      spans_dropped(registry_, "janus_spans_dropped_total", "Sampled spans that were lost.",
                    {MetricLabel{"reason", {"queue_full", "unavailable", "rejected"}}})
{}

void Metrics::enable(std::span<std::string_view const> grain_types)
{
    for (MetricFamily* const family : registry_.families) {
        family->enable(grain_types);
    }
}

std::vector<MetricValues> Metrics::values() const
{
    std::vector<MetricValues> all;
    for (MetricFamily const* const family : registry_.families) {
        all.push_back(family->values());
    }
    std::ranges::move(program().values(), std::back_inserter(all));
    return all;
}

std::string Metrics::text() const
{
    return exposition(values(), ExpositionFormat::classic);
}

// -- the text formats

namespace {

// Returns the weight of one media range of an Accept header (RFC 9110, section 12.4.2). Weights
// have the form `0.xyz` or `1`, so they compare like strings once trailing zeros are removed.
std::string weight_of_media_range(String const& range)
{
    for (String const& parameter : range.split(";")) {
        if (String const trimmed = parameter.trim(); trimmed.starts_with("q=")) {
            std::string const weight(trimmed.view().substr(2));
            return weight.substr(0, weight.find_last_not_of("0.") + 1);
        }
    }
    return "1";
}

std::string sample_value_text(double value)
{
    if (std::isnan(value)) {
        return "NaN";
    }
    return std::isinf(value) ? (value > 0 ? "+Inf" : "-Inf") : fmt::format("{}", value);
}

// Prometheus 3 stores a bound as Go's shortest `%g`, with `.0` after a whole number. Writing it so
// gives the label `le` the same value in every version of Prometheus and in both formats.
std::string bucket_bound_text(double bound)
{
    bool const has_exponent = bound != 0 && (std::abs(bound) < 1e-4 || std::abs(bound) >= 1e6);
    std::array<char, 32> buffer{};
    char* const end =
        std::to_chars(buffer.data(), buffer.data() + buffer.size(), bound,
                      has_exponent ? std::chars_format::scientific : std::chars_format::fixed)
            .ptr;
    return std::string(buffer.data(), end) +
           (!has_exponent && bound == std::floor(bound) ? ".0" : "");
}

class ExpositionWriter {
public:
    explicit ExpositionWriter(ExpositionFormat format)
        : is_open_metrics_(format == ExpositionFormat::open_metrics)
    {}

    // Prometheus recognises the bounds of a histogram only directly after its own TYPE line, so the
    // samples of a metric stay together.
    void write(MetricValues const& metric)
    {
        write_header(metric);
        std::vector<std::string> bounds;
        std::ranges::transform(metric.bounds, std::back_inserter(bounds), bucket_bound_text);
        bounds.emplace_back("+Inf");
        for (SeriesValues const& series : metric.series) {
            std::string const labels = labels_text(metric.label_names, series.labels);
            if (metric.type == MetricType::histogram) {
                write_buckets(metric.name, labels, bounds, series);
                write_sample(metric.name + "_sum", labels, series.value);
                write_sample(metric.name + "_count", labels, series.count());
            } else {
                write_sample(metric.name, labels, series.value);
            }
        }
    }

    std::string finish() && { return std::move(text_) + (is_open_metrics_ ? "# EOF\n" : ""); }

private:
    static String escaped(std::string_view text, bool escapes_quotes)
    {
        String const result = String(text).replace("\\", "\\\\").replace("\n", "\\n");
        return escapes_quotes ? result.replace("\"", "\\\"") : result;
    }

    static std::string labels_text(std::span<std::string const> names,
                                   std::span<std::string const> values)
    {
        std::string text;
        for (std::size_t i = 0; i < names.size(); ++i) {
            text += fmt::format("{}{}=\"{}\"", i == 0 ? "" : ",", names[i],
                                escaped(values[i], /*escapes_quotes=*/true).view());
        }
        return text;
    }

    // In OpenMetrics, `_total` belongs to the sample and not to the name of the counter.
    void write_header(MetricValues const& metric)
    {
        constexpr std::array type_names{"counter", "gauge", "histogram"};
        std::string_view name = metric.name;
        if (is_open_metrics_ && metric.type == MetricType::counter) {
            name = name.substr(0, name.rfind("_total"));
        }
        text_ += fmt::format("# HELP {0} {1}\n# TYPE {0} {2}\n", name,
                             escaped(metric.help, is_open_metrics_).view(),
                             type_names[static_cast<std::size_t>(metric.type)]);
    }

    void write_sample(std::string_view name, std::string_view labels, double value,
                      std::string_view exemplar = {})
    {
        text_ += name;
        if (!labels.empty()) {
            text_.append("{").append(labels).append("}");
        }
        text_.append(" ").append(sample_value_text(value)).append(exemplar).append("\n");
    }

    void write_buckets(std::string const& name, std::string const& labels,
                       std::span<std::string const> bounds, SeriesValues const& series)
    {
        std::string const bucket_name = name + "_bucket";
        double count = 0;
        for (std::size_t i = 0; i < series.buckets.size(); ++i) {
            count += series.buckets[i];
            bool const has_exemplar =
                is_open_metrics_ && i < series.exemplars.size() && series.exemplars[i];
            write_sample(bucket_name,
                         fmt::format("{}{}le=\"{}\"", labels, labels.empty() ? "" : ",", bounds[i]),
                         count, has_exemplar ? exemplar_text(*series.exemplars[i]) : "");
        }
    }

    // Prometheus drops an exemplar whose labels exceed 128 characters, so there are only these two.
    static std::string exemplar_text(Exemplar const& exemplar)
    {
        return fmt::format(R"( # {{trace_id="{:02x}",span_id="{:02x}"}} {})",
                           fmt::join(exemplar.ids.trace, ""), fmt::join(exemplar.ids.span, ""),
                           sample_value_text(exemplar.value));
    }

    bool const is_open_metrics_;
    std::string text_;
};

} // namespace

ExpositionFormat format_accepted_by(std::string_view accept)
{
    std::string open_metrics_weight; // the empty string is the weight 0
    std::string classic_weight;
    for (String const& range : String(accept).to_lower().split(",")) {
        String const type = String(range.view().substr(0, range.view().find(';'))).trim();
        if (type == "application/openmetrics-text") {
            open_metrics_weight = std::max(open_metrics_weight, weight_of_media_range(range));
        } else if (type == "text/plain" || type == "text/*" || type == "*/*") {
            classic_weight = std::max(classic_weight, weight_of_media_range(range));
        }
    }
    return !open_metrics_weight.empty() && open_metrics_weight >= classic_weight
               ? ExpositionFormat::open_metrics
               : ExpositionFormat::classic;
}

std::string_view content_type_of(ExpositionFormat format)
{
    return format == ExpositionFormat::open_metrics
               ? "application/openmetrics-text; version=1.0.0; charset=utf-8"
               : "text/plain; version=0.0.4; charset=utf-8";
}

std::string exposition(std::span<MetricValues const> metrics, ExpositionFormat format)
{
    ExpositionWriter writer(format);
    for (MetricValues const& metric : metrics) {
        writer.write(metric);
    }
    return std::move(writer).finish();
}

} // namespace janus::detail
