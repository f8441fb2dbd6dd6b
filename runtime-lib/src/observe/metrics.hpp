#pragma once
// Metrics: what a node counts, for Prometheus. Names are given without `janus_`; labels never name
// a key or an address. Until it is enabled a call costs one load. Any thread.

#include <atomic>
#include <map>
#include <string>

#include "seams/lock.hpp"

namespace janus::detail {

class Metrics {
public:
    using Labels = std::initializer_list<std::pair<std::string_view, std::string_view>>;

    void enable() noexcept { is_enabled_.store(true, std::memory_order_relaxed); }
    bool is_enabled() const noexcept { return is_enabled_.load(std::memory_order_relaxed); }

    void count(std::string_view counter, Labels labels = {}, double by = 1);
    void set(std::string_view gauge, Labels labels, double value);
    // Shown in seconds.
    void observe(std::string_view histogram, std::int64_t nanoseconds);

    // In the text format 0.0.4.
    std::string text();

private:
    struct Family {
        std::string_view type;
        std::map<std::string, double> series; // by what follows the name
    };
    Family& family(std::string_view name, std::string_view type);

    std::atomic<bool> is_enabled_{false};
    Lock lock_;
    std::map<std::string, Family> families_;
};

} // namespace janus::detail
