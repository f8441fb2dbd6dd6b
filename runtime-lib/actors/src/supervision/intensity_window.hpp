#pragma once
// IntensityWindow counts the failures of children within the supervisor's period. The window is
// extended by the backoff delays inside it. Otherwise the backoff would spread the failures so far
// apart that a child that never works would be restarted forever. Times are in milliseconds.

#include <cstdint>
#include <deque>

#include <janus/detail/supervision/supervision_types.hpp>

namespace janus::detail {

class IntensityWindow {
public:
    explicit IntensityWindow(Intensity limit) : limit_(limit) {}

    // Records a failure, and returns true if it exceeds the limit.
    bool failed(std::int64_t now);
    // Records the delay before a restart.
    void delayed(std::int64_t now, std::int64_t delay);

private:
    // The window can grow, so entries cannot be dropped by age. Only the newest max_restarts + 1
    // failures, and the delays since the first of them, can affect the result and are kept.
    struct Delay {
        std::int64_t at;
        std::int64_t length;
    };

    std::int64_t window(std::int64_t now) const;

    Intensity limit_;
    std::deque<std::int64_t> failures_;
    std::deque<Delay> delays_;
};

} // namespace janus::detail
