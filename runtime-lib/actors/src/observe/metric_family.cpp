// Records metrics in three layers: the striped numbers of one series, the table that finds a series
// by its labels, and the family that creates the table when it is enabled.

#include "observe/metric_family.hpp"

#include <fmt/format.h>

#include <janus/values/comparison/hashers.hpp>

#include "values/utf8.hpp"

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

// -- the table of series

std::size_t SeriesTable::chain_of(LabelValues labels) noexcept
{
    SeededHasher hasher = SeededHasher::of_process();
    for (std::string_view const value : labels) {
        hasher.add_bytes(value);
    }
    return hasher.finish() % chain_count;
}

MetricSeries* SeriesTable::find(LabelValues labels) const noexcept
{
    Entry const* entry = chains_[chain_of(labels)].load(std::memory_order_acquire);
    while (entry != nullptr && !std::ranges::equal(entry->series->labels(), labels)) {
        entry = entry->next;
    }
    return entry != nullptr ? entry->series.get() : nullptr;
}

MetricSeries& SeriesTable::series(LabelValues labels)
{
    // The flag is read first, so that a full table cannot hide the series that has filled it.
    bool const was_full = is_full_.load(std::memory_order_acquire);
    if (MetricSeries* const found = find(labels)) [[likely]] {
        return *found;
    }
    for (std::string_view const value : labels) {
        if (value.size() > max_label_bytes) {
            return overflow_series("a label value that is too long");
        }
        if (!is_utf8(value)) { // Prometheus would reject the whole scrape.
            return overflow_series("a label value that is not UTF-8");
        }
    }
    MetricSeries* const added = was_full ? nullptr : add_series(labels, max_series);
    return added != nullptr ? *added : overflow_series("too many different label values");
}

MetricSeries* SeriesTable::add_series(LabelValues labels, std::size_t limit)
{
    LockGuard const guard(lock_);
    if (MetricSeries* const found = find(labels); found != nullptr || entries_.size() >= limit) {
        return found;
    }
    std::atomic<Entry const*>& chain = chains_[chain_of(labels)];
    entries_.push_back({std::make_shared<MetricSeries>(shape_.type, labels, shape_.bounds),
                        chain.load(std::memory_order_relaxed)});
    chain.store(&entries_.back(), std::memory_order_release);
    is_full_.store(entries_.size() >= max_series, std::memory_order_release);
    return entries_.back().series.get();
}

MetricSeries& SeriesTable::overflow_series(std::string_view reason)
{
    if (MetricSeries* const known = overflow_.load(std::memory_order_acquire)) {
        return *known;
    }
    std::vector<std::string_view> const labels(shape_.label_names.size(), overflow_value);
    MetricSeries& added = *add_series(labels, max_series + 1);
    if (overflow_.exchange(&added, std::memory_order_acq_rel) == nullptr && warn_ != nullptr) {
        warn_(fmt::format("metrics: {} has got {}, so such updates are recorded with the value "
                          "\"{}\" in every label; a metric holds {} series, with values of up to "
                          "{} bytes, so do not use keys, ids or paths as labels",
                          shape_.name, reason, overflow_value, max_series, max_label_bytes));
    }
    return added;
}

MetricValues SeriesTable::values() const
{
    MetricValues now{std::string(shape_.name),
                     std::string(shape_.help),
                     shape_.type,
                     {shape_.label_names.begin(), shape_.label_names.end()},
                     {shape_.bounds.begin(), shape_.bounds.end()}};
    {
        LockGuard const guard(lock_);
        for (Entry const& entry : entries_) {
            now.series.push_back(entry.series->values());
        }
    }
    std::ranges::sort(now.series, {}, &SeriesValues::labels);
    return now;
}

// -- the family

MetricFamily::MetricFamily(Registry& registry, MetricType type, std::string_view name,
                           std::string_view help, std::span<MetricLabel const> labels)
    : shape_{type, name, help, {}, {}}, labels_(labels.begin(), labels.end()), warn_(registry.warn)
{
    for (MetricLabel const& label : labels) {
        shape_.label_names.push_back(label.name);
    }
    if (type == MetricType::histogram) {
        shape_.bounds = duration_bounds;
    }
    registry.families.push_back(this);
}

void MetricFamily::enable(std::span<std::string_view const> grain_types)
{
    if (is_enabled()) {
        return;
    }
    std::vector<std::vector<std::string_view>> combinations(1);
    for (MetricLabel const& label : labels_) {
        std::vector<std::vector<std::string_view>> longer;
        for (auto const& combination : combinations) {
            for (std::string_view const value :
                 label.has_grain_types ? grain_types : LabelValues(label.values)) {
                longer.emplace_back(combination).push_back(value);
            }
        }
        combinations = std::move(longer);
    }
    table_ = std::make_unique<SeriesTable>(shape_, warn_);
    for (auto const& combination : combinations) {
        table_->series(combination);
    }
    if (labels_.empty()) {
        only_series_ = table_->find({});
    }
    is_enabled_.store(true, std::memory_order_release);
}

MetricValues MetricFamily::values() const
{
    return is_enabled() ? table_->values() : SeriesTable(shape_, nullptr).values();
}

} // namespace janus::detail
