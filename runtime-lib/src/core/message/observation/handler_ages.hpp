#pragma once
// HandlerAges measures how long some handlers have lasted across their waits, at no cost for the
// others. It sets a bit in `Cell::handled`, which the next message or hook overwrites anyway.

#include <cstddef>
#include <optional>
#include <unordered_map>

#include <janus/detail/message/cell.hpp>
#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// A handler that keeps running is logged again when it is this many times as old.
inline constexpr std::int64_t stuck_report_backoff = 30;

/// Call the members only on the worker that runs the cell's turn.
class HandlerAges {
public:
    /// Starts to time the cell's handler unless that has been done. Returns how many calls have
    /// found it overdue.
    int watch(Cell& cell, Duration now);
    /// Returns the age of the cell's handler if it is overdue, and then extends its time.
    std::optional<Duration> take_overdue(Cell const& cell, Duration now);

private:
    struct Watched {
        Duration since;
        Duration max_age;
        int times_overdue = 0;
    };

    Lock lock_;
    std::unordered_map<Cell const*, Watched> handlers_;
    std::size_t size_after_pruning_ = 0;
};

} // namespace janus::detail
