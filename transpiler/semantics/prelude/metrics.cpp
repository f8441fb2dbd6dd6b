#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

/// Declares a program's own metrics. Programs write `metrics.Counter` for `MetricCounter`. In every
/// method, `labels` is the last parameter, on which analyse/metric_calls.cpp relies.
std::string_view prelude_metrics()
{
    return R"JANUS(
@cpp("janus::metrics::Counter")
struct MetricCounter {
    func increment(self, labels: [String] = [])
    func add[N: Numeric](self, amount: N, labels: [String] = [])
    func add(self, amount: Duration, labels: [String] = [])
    func value(self, labels: [String] = []) -> f64
}

@cpp("janus::metrics::Gauge")
struct MetricGauge {
    func set[N: Numeric](self, amount: N, labels: [String] = [])
    func set(self, amount: Duration, labels: [String] = [])
    func add[N: Numeric](self, amount: N, labels: [String] = [])
    func value(self, labels: [String] = []) -> f64
}

@cpp("janus::metrics::Histogram")
struct MetricHistogram {
    func observe[N: Numeric](self, amount: N, labels: [String] = [])
    func observe(self, amount: Duration, labels: [String] = [])
    func count(self, labels: [String] = []) -> i64
    func sum(self, labels: [String] = []) -> f64
}

extern func metrics.counter(name: String, help: String,
    labels: [String] = []) -> MetricCounter = "janus::metrics::counter"
extern func metrics.gauge(name: String, help: String,
    labels: [String] = []) -> MetricGauge = "janus::metrics::gauge"
extern func metrics.histogram(name: String, help: String, labels: [String] = [],
    buckets: [f64] = []) -> MetricHistogram = "janus::metrics::histogram"
)JANUS";
}

} // namespace janus::semantics
