#pragma once
// The exponential backoff with which the runtime repeats whatever has failed. The public class
// `janus::Backoff` only holds a supervisor's settings for it.

#include <algorithm>
#include <cstdint>

#include <janus/seams.hpp>
#include <janus/values/time_values.hpp>

namespace janus::detail {

/// Returns `first` after the given number of doublings, but at most `max`. It cannot overflow.
constexpr Duration exponential_delay(Duration first, Duration max, std::int64_t doublings)
{
    Duration delay = std::min(first, max);
    for (; doublings > 0 && delay > Duration() && delay < max; --doublings) {
        delay += std::min(delay, max - delay);
    }
    return delay;
}

/// Produces the delays for one series of failures. They double from `min` to `max`, which must be
/// positive. It is not thread-safe.
class RetryBackoff {
public:
    constexpr RetryBackoff(Duration min, Duration max) : min_(min), max_(max) {}

    /// Returns a random number of milliseconds between half of the next delay and all of it, so
    /// that parties which have failed together do not retry together. The jitter never lengthens a
    /// delay, so `max` still bounds the time until a recovery is noticed.
    Duration next(Random& random)
    {
        Duration const full = next_without_jitter();
        auto const choices = static_cast<std::uint64_t>(full.millis() / 2 + 1);
        return full - milliseconds(static_cast<std::int64_t>(random.next() % choices));
    }
    /// Returns the whole next delay. Use it only where users rely on the exact time.
    Duration next_without_jitter()
    {
        last_ = has_begun() ? exponential_delay(last_, max_, 1) : std::min(min_, max_);
        return last_;
    }

    /// Returns the last delay without its jitter, or zero before the first.
    Duration last() const { return last_; }
    /// Returns whether a delay has been taken since the last `reset`.
    bool has_begun() const { return last_ != Duration(); }
    /// Begins a new series, usually after a success.
    void reset() { last_ = {}; }
    /// Changes the limit for the following delays.
    void set_max(Duration max) { max_ = max; }

private:
    Duration min_;
    Duration max_;
    Duration last_;
};

} // namespace janus::detail
