#include "observe/metric_series.hpp"

#include <algorithm>

namespace janus::detail {

namespace {

// More stripes would spread the threads of a large machine better, but each one costs a histogram
// about 200 bytes. The number must be a power of two.
constexpr std::size_t max_stripes = 8;

constinit std::atomic<ExemplarSource> exemplar_source{nullptr};
constinit std::atomic<std::size_t> numbered_threads{0};
thread_local constinit std::size_t metrics_thread_number = 0; // 0 until the thread needs a number

// Apple's standard library has no `fetch_add` for floating-point numbers.
void add_atomically(std::atomic<double>& number, double amount) noexcept
{
    double before = number.load(std::memory_order_relaxed);
    while (!number.compare_exchange_weak(before, before + amount, std::memory_order_relaxed)) {
    }
}

} // namespace

// A gauge has one stripe, because `set` must replace the whole value at once.
MetricSeries::MetricSeries(MetricType type, LabelValues labels, std::span<double const> bounds)
    : labels_(labels.begin(), labels.end()), bounds_(bounds),
      bucket_count_(type == MetricType::histogram ? bounds.size() + 1 : 0),
      stripe_count_(type == MetricType::gauge ? 1 : max_stripes),
      lines_per_stripe_(bucket_count_ / numbers_per_line + 1),
      lines_(std::make_unique<CacheLine[]>(stripe_count_ * lines_per_stripe_))
{}

void MetricSeries::set_exemplar_source(ExemplarSource source) noexcept
{
    exemplar_source.store(source, std::memory_order_release);
}

std::atomic<double>& MetricSeries::number(std::size_t stripe, std::size_t index) const noexcept
{
    CacheLine& line = lines_[stripe * lines_per_stripe_ + index / numbers_per_line];
    return line.numbers[index % numbers_per_line];
}

std::size_t MetricSeries::own_stripe() const noexcept
{
    if (metrics_thread_number == 0) [[unlikely]] {
        metrics_thread_number = numbered_threads.fetch_add(1, std::memory_order_relaxed) + 1;
    }
    return metrics_thread_number & (stripe_count_ - 1);
}

void MetricSeries::add(double amount) noexcept
{
    add_atomically(number(own_stripe(), 0), amount);
}

void MetricSeries::set(double value) noexcept
{
    number(0, 0).store(value, std::memory_order_relaxed);
}

void MetricSeries::observe(double value, double times)
{
    auto const bucket =
        static_cast<std::size_t>(std::ranges::lower_bound(bounds_, value) - bounds_.begin());
    std::size_t const stripe = own_stripe();
    add_atomically(number(stripe, 0), value * times);
    add_atomically(number(stripe, 1 + bucket), times);

    ExemplarSource const source = exemplar_source.load(std::memory_order_acquire);
    if (std::optional<ExemplarIds> const ids = source != nullptr ? source() : std::nullopt) {
        LockGuard const guard(exemplars_lock_);
        exemplars_.resize(bucket_count_);
        exemplars_[bucket] = Exemplar{*ids, value};
    }
}

double MetricSeries::total(std::size_t index) const noexcept
{
    double sum = 0;
    for (std::size_t stripe = 0; stripe < stripe_count_; ++stripe) {
        sum += number(stripe, index).load(std::memory_order_relaxed);
    }
    return sum;
}

SeriesValues MetricSeries::values() const
{
    SeriesValues now{labels_, total(0)};
    for (std::size_t bucket = 0; bucket < bucket_count_; ++bucket) {
        now.buckets.push_back(total(1 + bucket));
    }
    LockGuard const guard(exemplars_lock_);
    now.exemplars = exemplars_;
    return now;
}

} // namespace janus::detail
