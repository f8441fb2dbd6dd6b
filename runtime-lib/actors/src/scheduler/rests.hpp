#pragma once
// Rests tells whether a node is quiet, which means that it works in short bursts with rests between
// them. A burst of a quiet node will probably end before any other thread could help with it, and
// waking one would cost as much as the burst itself. Any thread may use it. The result is only a
// guess, so the threads need not agree on it.

#include <algorithm>
#include <atomic>

#include <janus/values/time_values.hpp>

namespace janus::detail {

class Rests {
public:
    /// With shorter rests, it is cheaper to let TurnWatch look once in a millisecond than to set
    /// and stop its timer for each burst.
    static constexpr Duration min_rest = microseconds(300);
    /// Other workers begin to steal from a burst of this length.
    static constexpr Duration max_burst = milliseconds(1);

    /// Call it when the first worker becomes busy. Returns whether the node is quiet.
    bool end_rest(Duration now) noexcept
    {
        Duration const idle_since = idle_since_.load(std::memory_order_relaxed);
        Duration const burst = idle_since - busy_since_.load(std::memory_order_relaxed);
        bool const is_quiet = burst < max_burst && now - idle_since >= std::max(min_rest, burst);
        busy_since_.store(now, std::memory_order_relaxed);
        is_quiet_.store(is_quiet, std::memory_order_relaxed);
        return is_quiet;
    }
    /// Call it when the last worker becomes idle. Returns whether the node was quiet until now.
    bool begin_rest(Duration now) noexcept
    {
        idle_since_.store(now, std::memory_order_relaxed);
        return is_quiet_.load(std::memory_order_relaxed);
    }
    /// Returns whether a node that is idle now will probably have work again at once.
    bool is_hurried(Duration now) const noexcept
    {
        return !is_quiet_.load(std::memory_order_relaxed) &&
               now - idle_since_.load(std::memory_order_relaxed) < min_rest;
    }

private:
    std::atomic<Duration> idle_since_{Duration()};
    std::atomic<Duration> busy_since_{Duration()};
    std::atomic<bool> is_quiet_{false};
};

} // namespace janus::detail
