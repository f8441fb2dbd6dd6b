// Tests the metrics in Prometheus's text format.

#include <catch2.hpp>

#include "observe/metrics.hpp"

TEST_CASE("every series exists with the value 0 before its first event", "[metrics]")
{
    janus::detail::Metrics metrics;
    metrics.evictions.increment("votes"); // is dropped, because the metrics are not enabled yet
    metrics.enable(std::array<std::string_view, 2>{"main.Cart", "a\"b\\"});
    for (std::string const series :
         {R"(janus_evictions_total{reason="votes"})", "janus_lease_waits_total",
          R"(janus_migrations_total{reason="rebalance",outcome="busy"})",
          R"(janus_grains{type="a\"b\\"})",
          R"(janus_activations_total{type="main.Cart",outcome="failed"})",
          "janus_reminder_delay_seconds_count"}) {
        CHECK_THAT(metrics.text(), Catch::Matchers::ContainsSubstring('\n' + series + " 0\n"));
    }
}

TEST_CASE("the buckets of a histogram are cumulative and include their bound", "[metrics]")
{
    janus::detail::MetricFamily::Registry registry;
    janus::detail::HistogramMetric histogram(registry, "wait_seconds", "Time spent waiting.");
    histogram.enable({});
    for (int const milliseconds : {0, 500, 1'000, 60'000}) {
        histogram.observe(janus::milliseconds(milliseconds));
    }
    CHECK(histogram.text() == R"(# HELP wait_seconds Time spent waiting.
# TYPE wait_seconds histogram
wait_seconds_bucket{le="0.001"} 1
wait_seconds_bucket{le="0.01"} 1
wait_seconds_bucket{le="0.1"} 1
wait_seconds_bucket{le="1.0"} 3
wait_seconds_bucket{le="10.0"} 3
wait_seconds_bucket{le="+Inf"} 4
wait_seconds_sum 61.5
wait_seconds_count 4
)");
}
