#include "observe/exposition.hpp"

#include <algorithm>
#include <charconv>
#include <cmath>
#include <iterator>

#include <fmt/format.h>
#include <fmt/ranges.h>

#include <janus/list.hpp>
#include <janus/string.hpp>

namespace janus::detail {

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
                                escaped(values[i], true).view());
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
