#include "observe/series_table.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/values/hashers.hpp>

#include "values/utf8.hpp"

namespace janus::detail {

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

} // namespace janus::detail
