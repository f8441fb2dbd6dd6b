#pragma once
// Verdict: the first invariant that did not hold in a simulated world, and what all checks need to
// know to find it.

#include <algorithm>
#include <string>

#include "grain/grain_route.hpp"
#include "sim/manual_clock.hpp"

namespace janus::detail {

class Verdict {
public:
    explicit Verdict(ManualClock& its_clock) : clock(its_clock) {}

    // An empty one is none.
    void record_violation(std::string violation)
    {
        if (violation_.empty()) {
            violation_ = std::move(violation);
        }
    }
    std::string const& violation() const noexcept { return violation_; }

    // No limit on time holds while nodes are cut off, frozen, joining or leaving. Told about every
    // second; a longer gap means that nobody has reached the store.
    void see(bool is_calm)
    {
        if (!is_calm || now() - seen_ > 2'000) {
            calm_since_ = now();
        }
        seen_ = now();
    }
    // How many milliseconds between the two instants are known to be calm, without a break.
    std::int64_t calm_time(std::int64_t from, std::int64_t until) const
    {
        return std::min(until, seen_) - std::max(from, calm_since_);
    }
    std::int64_t now() const { return clock.boot_nanoseconds() / 1'000'000; }

    ManualClock& clock;

private:
    std::string violation_;
    std::int64_t seen_ = 0;
    std::int64_t calm_since_ = 0;
};

} // namespace janus::detail
