#pragma once
// AgeMetric is a gauge that shows for how long the oldest of some items has been waiting. Any
// thread may use it.

#include <algorithm>
#include <set>

#include "observe/metric_family.hpp"

namespace janus::detail {

class AgeMetric final : public GaugeMetric<0> {
public:
    /// Counts as waiting for as long as it exists. The metric must outlive it.
    class Item {
    public:
        Item(AgeMetric& metric, Timestamp waiting_since) : metric_(metric)
        {
            LockGuard const guard(metric_.items_lock_);
            entry_ = metric_.start_times_.insert(waiting_since);
        }
        Item(Item const&) = delete;
        Item& operator=(Item const&) = delete;
        ~Item()
        {
            LockGuard const guard(metric_.items_lock_);
            metric_.start_times_.erase(entry_);
        }

    private:
        AgeMetric& metric_;
        std::multiset<Timestamp>::iterator entry_;
    };

    AgeMetric(Registry& registry, std::string_view name, std::string_view help)
        : GaugeMetric(registry, name, help)
    {}

    /// Sets the gauge to the age of the oldest item, or to 0 if there is none.
    void update(Timestamp now)
    {
        LockGuard const guard(items_lock_);
        Timestamp const oldest = start_times_.empty() ? now : std::min(*start_times_.begin(), now);
        set(static_cast<double>((now - oldest).millis()) / 1e3);
    }

private:
    Lock items_lock_;
    std::multiset<Timestamp> start_times_;
};

} // namespace janus::detail
