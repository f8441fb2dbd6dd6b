#pragma once
// Verdict records the first invariant that was violated in a simulated world. It also tracks when
// the world was calm, which the checks with time limits need to know.

#include <algorithm>
#include <string>

#include "activation/grain_route.hpp"
#include "sim/timeline.hpp"

namespace janus::detail {

class Verdict {
public:
    explicit Verdict(ManualClock& its_clock) : clock(its_clock) {}

    /// Records the violation if it is the first. An empty string is ignored.
    void record_violation(std::string violation)
    {
        if (violation_.empty()) {
            violation_ = std::move(violation);
        }
    }
    std::string const& violation() const noexcept { return violation_; }

    /// Records whether the world is calm. Time limits do not apply while nodes are cut off, frozen,
    /// joining or leaving. It is called about once a second, so a longer gap means that no node has
    /// reached the store.
    void record_calm(bool is_calm)
    {
        if (!is_calm || now() - last_recorded_ > 2'000) {
            calm_since_ = now();
        }
        last_recorded_ = now();
    }
    /// Returns the milliseconds of uninterrupted calm that are known between the two times.
    std::int64_t calm_time(std::int64_t from, std::int64_t until) const
    {
        return std::min(until, last_recorded_) - std::max(from, calm_since_);
    }
    std::int64_t now() const { return clock.boot_nanoseconds() / 1'000'000; }

    ManualClock& clock;

private:
    std::string violation_;
    std::int64_t last_recorded_ = 0;
    std::int64_t calm_since_ = 0;
};

} // namespace janus::detail
