// Tests the two text formats of metrics against what Prometheus 3 requires of them.

#include <catch2.hpp>

#include <limits>

#include "observe/metric_family.hpp"
#include "observe/metrics.hpp"

namespace exposition_test {

using namespace janus::detail;

std::optional<ExemplarIds> sampled_span() noexcept
{
    return ExemplarIds{{0x0A, 0xF7, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 0, 1},
                       {0xB7, 0, 0, 0, 0, 0, 0, 2}};
}

// Returns a counter, a gauge and a histogram, one of whose observations was made in a sampled span.
std::vector<MetricValues> example_metrics()
{
    constexpr std::array bounds{0.5, 1.0};
    SeriesTable waits({MetricType::histogram, "wait_seconds", "Waits.", {"step"}, bounds}, nullptr);
    MetricSeries& series = waits.series(std::array<std::string_view, 1>{"pay"});
    series.observe(0.5);
    series.observe(60);
    MetricSeries::set_exemplar_source(&sampled_span);
    series.observe(0.75);
    MetricSeries::set_exemplar_source(nullptr);

    MetricValues hits{"hits_total", "A \"hit\"\nor a \\.", MetricType::counter, {"page"}};
    hits.series.push_back({{"a\"\\\n"}, 3});
    MetricValues level{"level", "Level.", MetricType::gauge};
    level.series.push_back({{}, -std::numeric_limits<double>::infinity()});
    return {hits, level, waits.values()};
}

TEST_CASE("the classic format has cumulative buckets, and no exemplars", "[metrics]")
{
    CHECK(exposition(example_metrics(), ExpositionFormat::classic) ==
          R"(# HELP hits_total A "hit"\nor a \\.
# TYPE hits_total counter
hits_total{page="a\"\\\n"} 3
# HELP level Level.
# TYPE level gauge
level -Inf
# HELP wait_seconds Waits.
# TYPE wait_seconds histogram
wait_seconds_bucket{step="pay",le="0.5"} 1
wait_seconds_bucket{step="pay",le="1.0"} 2
wait_seconds_bucket{step="pay",le="+Inf"} 3
wait_seconds_sum{step="pay"} 61.25
wait_seconds_count{step="pay"} 3
)");
}

// An empty line, a comment, the type `untyped`, a wrong unit or a missing end would fail the
// scrape.
// `_created` would become a series, and an exemplar with longer labels would be dropped.
TEST_CASE("OpenMetrics has short exemplars and an end, and nothing else", "[metrics]")
{
    std::string const ids =
        R"(trace_id="0af70000000000000000000000000001",span_id="b700000000000002")";
    CHECK(exposition(example_metrics(), ExpositionFormat::open_metrics) ==
          R"(# HELP hits A \"hit\"\nor a \\.
# TYPE hits counter
hits_total{page="a\"\\\n"} 3
# HELP level Level.
# TYPE level gauge
level -Inf
# HELP wait_seconds Waits.
# TYPE wait_seconds histogram
wait_seconds_bucket{step="pay",le="0.5"} 1
wait_seconds_bucket{step="pay",le="1.0"} 2 # {)" +
              ids + R"(} 0.75
wait_seconds_bucket{step="pay",le="+Inf"} 3
wait_seconds_sum{step="pay"} 61.25
wait_seconds_count{step="pay"} 3
# EOF
)");
}

TEST_CASE("bounds are written as Prometheus 3 stores them", "[metrics]")
{
    for (std::string const bound : {"-2.0", "0.0", "1e-05", "2.5e-05", "0.0001", "0.25", "1.0",
                                    "100000.0", "999999.5", "1e+06", "1.048576e+06", "1e+21"}) {
        MetricValues metric{"size", "Size.", MetricType::histogram, {}, {std::stod(bound)}};
        metric.series.push_back({{}, 0, {0, 0}});
        CHECK_THAT(exposition(std::array{metric}, ExpositionFormat::classic),
                   Catch::Matchers::ContainsSubstring("size_bucket{le=\"" + bound + "\"} 0"));
    }
}

TEST_CASE("the Accept header chooses the format", "[metrics]")
{
    for (char const* const accept :
         {"application/openmetrics-text;version=1.0.0;escaping=allow-utf-8;q=0.6,"
          "application/openmetrics-text;version=0.0.1;q=0.5,"
          "text/plain;version=1.0.0;escaping=allow-utf-8;q=0.4,"
          "text/plain;version=0.0.4;q=0.3,*/*;q=0.2",
          "text/plain; q=0.9, Application/OpenMetrics-Text",
          "application/openmetrics-text;q=1.0,*/*"}) {
        CHECK(format_accepted_by(accept) == ExpositionFormat::open_metrics);
    }
    for (char const* const accept :
         {"", "*/*", "text/html", "text/plain;version=0.0.4", "application/openmetrics-text;q=0.0",
          "application/openmetrics-text;q=0.25,text/plain;q=0.3", ";;,q=,"}) {
        CHECK(format_accepted_by(accept) == ExpositionFormat::classic);
    }
}

} // namespace exposition_test
