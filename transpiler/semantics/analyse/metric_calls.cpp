// Checks the declarations and updates of a program's metrics, as far as their arguments are
// literals. The runtime has the same rules for all other arguments, and
// tests/tools/driver/metrics.sh checks that the two agree.

#include "semantics/analyse/passes.hpp"

#include "semantics/program/report.hpp"
#include "semantics/program/value_parts.hpp"

#include <fmt/ranges.h>

namespace janus::semantics {

namespace {

constexpr std::size_t max_metric_labels = 8;
constexpr std::size_t max_metric_buckets = 64;

bool is_metric_type(TypeRef type)
{
    return type && is_library_type(type, {"MetricCounter", "MetricGauge", "MetricHistogram"});
}

/// Returns the call of `metrics.counter`, `metrics.gauge` or `metrics.histogram`, or null.
Call const* as_metric_declaration(Expr const* expression)
{
    if (!expression || expression->kind != ExprKind::call) {
        return nullptr;
    }
    auto const& call = as<Call>(*expression);
    bool const is_declaration = call.function && call.function->kind == FunctionKind::builtin &&
                                !call.function->owner && is_metric_type(call.function->result);
    return is_declaration ? &call : nullptr;
}

/// Follows module-level constants to their values. A cycle is reported elsewhere.
Expr const* initial_value_of(Expr const* expression)
{
    for (std::set<Expr const*> seen;
         expression->kind == ExprKind::global && seen.insert(expression).second;) {
        Global const& global = *as<GlobalRef>(*expression).global;
        if (global.mutable_ || !global.initial) {
            break;
        }
        expression = global.initial;
    }
    return expression;
}

std::optional<std::string_view> known_string(Expr const* expression)
{
    Expr const& value = *initial_value_of(expression);
    return value.kind == ExprKind::string ? std::optional(as<Text>(value).value) : std::nullopt;
}

std::optional<NodeList<Expr*>> known_elements(Expr const* expression)
{
    Expr const& value = *initial_value_of(expression);
    return value.kind == ExprKind::list ? std::optional(as<Many>(value).elements) : std::nullopt;
}

std::optional<double> known_float(Expr const* expression)
{
    Expr const& value = *initial_value_of(expression);
    if (value.kind == ExprKind::integer && as<Integer>(value).high == 0) {
        return static_cast<double>(as<Integer>(value).low);
    }
    return value.kind == ExprKind::floating ? std::optional(as<Floating>(value).value)
                                            : std::nullopt;
}

std::optional<Diagnostic> find_bad_prometheus_name(std::string_view name, Span span,
                                                   std::string_view noun)
{
    constexpr std::string_view allowed =
        "0123456789_abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ";
    if (!name.empty() && name.find_first_not_of(allowed) == name.npos && name[0] > '9') {
        return std::nullopt;
    }
    return diagnostic(Code::P0010, span, "`{}` is not a valid name for a {}", name, noun)
        .suggest("use only ASCII letters, digits and `_`, and do not begin with a digit");
}

/// `family` is the name without the `_total` of a counter.
std::optional<Diagnostic> find_bad_metric_name(std::string_view name, std::string_view family,
                                               bool is_counter, Span span)
{
    if (auto problem = find_bad_prometheus_name(name, span, "metric")) {
        return problem;
    }
    if (name.starts_with("janus_") || name.starts_with("process_") || name.starts_with("scrape_") ||
        name == "up") {
        return diagnostic(Code::P0010, span, "the metric name `{}` is reserved", name)
            .note("Janus and Prometheus use `up` and the prefixes `janus_`, `process_` and "
                  "`scrape_`")
            .suggest("begin the name with that of your program, as in `shop_orders_total`");
    }
    if (is_counter && (family == name || family.empty())) {
        return diagnostic(Code::P0010, span, "the name of a counter must end in `_total`")
            .suggest(fmt::format("write `{}_total`", family.empty() ? "events" : family));
    }
    for (std::string_view const suffix : {"_total", "_count", "_sum", "_bucket", "_created"}) {
        if (family.ends_with(suffix)) {
            return diagnostic(Code::P0010, span,
                              "the name of this metric cannot have the suffix `{}`", suffix)
                .note("Prometheus reserves that suffix for the series of counters and histograms")
                .suggest("leave the suffix out");
        }
    }
    return std::nullopt;
}

std::optional<Diagnostic> find_bad_label_name(NodeList<Expr*> labels)
{
    if (labels.size() > max_metric_labels) {
        return diagnostic(Code::P0010, labels[max_metric_labels]->span,
                          "a metric has at most {} labels", max_metric_labels);
    }
    std::set<std::string_view> seen;
    for (Expr const* const label : labels) {
        std::optional<std::string_view> const name = known_string(label);
        if (!name) {
            continue;
        }
        if (auto problem = find_bad_prometheus_name(*name, label->span, "label")) {
            return problem;
        }
        if (name == "instance" || name == "job" || name == "le" || name == "quantile" ||
            name->starts_with("__")) {
            return diagnostic(Code::P0010, label->span, "the label `{}` is reserved", *name)
                .note("Prometheus itself sets `instance`, `job`, `le`, `quantile` and the labels "
                      "that begin with `__`")
                .suggest("choose another name");
        }
        if (!seen.insert(*name).second) {
            return diagnostic(Code::S0008, label->span, "the label `{}` is listed twice", *name);
        }
    }
    return std::nullopt;
}

std::optional<Diagnostic> find_bad_bucket(NodeList<Expr*> bounds)
{
    if (bounds.size() > max_metric_buckets) {
        return diagnostic(Code::P0010, bounds[max_metric_buckets]->span,
                          "a histogram has at most {} buckets", max_metric_buckets);
    }
    for (std::size_t i = 1; i < bounds.size(); ++i) {
        std::optional<double> const before = known_float(bounds[i - 1]);
        std::optional<double> const bound = known_float(bounds[i]);
        if (before && bound && *before >= *bound) {
            return diagnostic(Code::P0010, bounds[i]->span,
                              "the buckets of a histogram must be in ascending order");
        }
    }
    return std::nullopt;
}

std::optional<Diagnostic> find_wrong_label_count(Call const& update)
{
    Call const* const declaration = as_metric_declaration(initial_value_of(update.arguments[0]));
    if (!declaration) {
        return std::nullopt;
    }
    auto const labels = known_elements(declaration->arguments[2]);
    auto const values = known_elements(update.arguments.back());
    if (!labels || !values || labels->size() == values->size()) {
        return std::nullopt;
    }
    std::vector<std::string> placeholders;
    for (Expr const* const label : *labels) {
        placeholders.emplace_back(known_string(label).value_or("…"));
    }
    return diagnostic(Code::S2001, update.span, "this metric takes {} label value{}, {} given",
                      labels->size(), labels->size() == 1 ? "" : "s", values->size())
        .at(declaration->span, "the metric is declared here")
        .suggest(labels->empty() ? "leave the list out, or declare the metric with `labels:`"
                                 : fmt::format("pass the values as a list, in the order `[{}]`",
                                               fmt::join(placeholders, ", ")));
}

} // namespace

std::vector<MetricName> check_metric_calls(Owner owner, Diagnostics& diagnostics)
{
    std::vector<MetricName> declared;
    auto const report = [&](std::optional<Diagnostic> problem) {
        if (problem) {
            diagnostics.add(*std::move(problem));
        }
    };
    // The arguments are the name, the help text, the labels, and the buckets of a histogram.
    auto const check_declaration = [&](Call const& call) {
        if (auto const name = known_string(call.arguments[0])) {
            bool const is_counter = is_library_type(call.type, {"MetricCounter"});
            std::string_view const family =
                is_counter && name->ends_with("_total") ? name->substr(0, name->rfind('_')) : *name;
            Span const span = call.arguments[0]->span;
            if (auto problem = find_bad_metric_name(*name, family, is_counter, span)) {
                report(std::move(problem));
            } else {
                declared.push_back({family, span});
            }
        }
        if (known_string(call.arguments[1]) == "") {
            report(diagnostic(Code::P0010, call.arguments[1]->span, "a metric needs a help text")
                       .suggest("say in one sentence what the metric measures"));
        }
        if (auto const labels = known_elements(call.arguments[2])) {
            report(find_bad_label_name(*labels));
        }
        if (call.arguments.size() > 3) {
            report(find_bad_bucket(known_elements(call.arguments[3]).value_or(NodeList<Expr*>())));
        }
    };
    for_each_expression(owner, [&](Expr const& node) {
        Call const* const call = node.kind == ExprKind::call ? &as<Call>(node) : nullptr;
        if (!call || !call->function ||
            call->arguments.size() != call->function->parameters.size()) {
            return;
        }
        if (as_metric_declaration(call)) {
            check_declaration(*call);
        } else if (call->function->kind == FunctionKind::builtin &&
                   is_metric_type(call->function->owner)) {
            report(find_wrong_label_count(*call));
        }
    });
    return declared;
}

void check_metric_names(std::vector<MetricName> const& names, Diagnostics& diagnostics)
{
    std::map<std::string_view, Span> declared;
    for (auto const& [family, span] : names) {
        // A function's copies repeat its calls, so only a call at another place is a duplicate.
        if (Span const first = declared.emplace(family, span).first->second; first != span) {
            diagnostics.add(
                diagnostic(Code::S0008, span, "the metric `{}` is declared twice", family)
                    .at(first, "it is also declared here")
                    .suggest("declare it once, and make that constant `pub` to share it"));
        }
    }
}

} // namespace janus::semantics
