#pragma once
// A program's own counters, gauges and histograms, which `--admin` serves to Prometheus. The
// objects are constant handles, and the values belong to the node of the calling actor. A thread
// that runs no actor uses the first node of the process. Any thread may use them, and an update of
// an existing series from an actor takes no lock.

#include <array>
#include <concepts>
#include <cstddef>
#include <cstdint>
#include <initializer_list>
#include <source_location>
#include <span>
#include <string_view>

#include <janus/list.hpp>
#include <janus/string.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {
struct MetricDeclaration;
}

/// Declares and updates the program's own metrics.
namespace janus::metrics {

/// The label values of one update, in the order in which the metric has declared its labels. It
/// refers to the strings, so use it only as an argument.
class Labels {
public:
    /// The maximum number of labels of a metric.
    static constexpr std::size_t max_size = 8;

    /// Creates the argument for a metric without labels.
    Labels() = default;
    /// Takes the values from a list such as `{"GET", "200"}`.
    Labels(std::initializer_list<std::string_view> values)
    {
        for (std::string_view const value : values) {
            append(value);
        }
    }
    /// Takes the values from a Janus list.
    Labels(List<String> const& values)
    {
        for (String const& value : values) {
            append(value.view());
        }
    }

    /// Returns the number of values that were given.
    std::size_t size() const { return size_; }
    /// Returns the values. There must be at most `max_size`.
    std::span<std::string_view const> values() const { return {values_.data(), size_}; }

private:
    void append(std::string_view value)
    {
        if (size_++ < max_size) {
            values_[size_ - 1] = value;
        }
    }

    std::array<std::string_view, max_size> values_;
    std::size_t size_ = 0;
};

/// A number of any type, or a `Duration`, which counts in seconds.
struct Amount {
    /// Converts a number to `double`.
    template <class Number>
        requires std::constructible_from<double, Number>
    Amount(Number number) : value(static_cast<double>(number))
    {}
    /// Converts a duration to seconds.
    Amount(Duration duration) : value(static_cast<double>(duration.nanoseconds()) / 1e9) {}

    /// The amount as Prometheus sees it.
    double value;
};

/// What counters, gauges and histograms have in common. Each of their methods panics if it gets too
/// few or too many label values. A metric holds up to 1,000 series. Further label values, and those
/// that exceed 256 bytes or are not UTF-8, are recorded as `_other`, with one warning in the log.
class Metric {
public:
    /// Creates a handle without a metric, whose methods panic.
    Metric() = default;
    /// Used by the runtime.
    explicit Metric(detail::MetricDeclaration const& declaration) : declaration_(&declaration) {}

    /// Returns the name of the metric, which is the text that `println` shows.
    String to_text() const;
    /// Returns whether both handles refer to the same metric.
    friend bool operator==(Metric const&, Metric const&) = default;

protected:
    /// The place in the program that a panic names.
    using Where = std::source_location;

    /// The declaration, or null.
    detail::MetricDeclaration const* declaration_ = nullptr;
};

/// A total that only rises, such as the number of orders.
class Counter : public Metric {
public:
    using Metric::Metric;

    /// Adds 1.
    void increment(Labels const& labels = {}, Where where = Where::current()) const;
    /// Adds an amount. Panics if it is negative or not finite.
    void add(Amount amount, Labels const& labels = {}, Where where = Where::current()) const;
    /// Returns the total on this node, which is 0 before the first update.
    double value(Labels const& labels = {}, Where where = Where::current()) const;
};

/// A value that can rise and fall, such as the length of a queue.
class Gauge : public Metric {
public:
    using Metric::Metric;

    /// Replaces the value.
    void set(Amount amount, Labels const& labels = {}, Where where = Where::current()) const;
    /// Adds an amount, which may be negative. Panics if it is not finite.
    void add(Amount amount, Labels const& labels = {}, Where where = Where::current()) const;
    /// Returns the value on this node, which is 0 before the first update.
    double value(Labels const& labels = {}, Where where = Where::current()) const;
};

/// A distribution, such as that of response times, from which Prometheus estimates quantiles.
class Histogram : public Metric {
public:
    using Metric::Metric;

    /// Records one observation. Panics if it is not finite.
    void observe(Amount amount, Labels const& labels = {}, Where where = Where::current()) const;
    /// Returns the number of observations on this node.
    std::int64_t count(Labels const& labels = {}, Where where = Where::current()) const;
    /// Returns the sum of the observations on this node.
    double sum(Labels const& labels = {}, Where where = Where::current()) const;
};

/// Declares a counter, whose name must end in `_total`. Repeating a declaration returns the same
/// metric. Panics if a name is invalid or reserved, or is already declared in another way.
Counter counter(String const& name, String const& help, List<String> const& labels = {},
                std::source_location where = std::source_location::current());

/// Declares a gauge, and panics as `counter` does.
Gauge gauge(String const& name, String const& help, List<String> const& labels = {},
            std::source_location where = std::source_location::current());

/// Declares a histogram, and panics as `counter` does. `buckets` has up to 64 inclusive upper
/// bounds in ascending order. If it is empty, the bounds suit durations from 10 µs to 10 s.
Histogram histogram(String const& name, String const& help, List<String> const& labels = {},
                    List<double> const& buckets = {},
                    std::source_location where = std::source_location::current());

} // namespace janus::metrics
