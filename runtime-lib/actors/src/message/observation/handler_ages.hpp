#pragma once
// HandlerAges measures how long some handlers have lasted across their waits, at no cost for the
// others. It sets a bit in `Cell::handled`, which the next message or hook overwrites anyway.

#include <cstddef>
#include <optional>
#include <string>
#include <unordered_map>

#include <janus/detail/message/cell.hpp>
#include <janus/values/time_values.hpp>

#include "seams/lock.hpp"

namespace janus::detail {

/// A handler that keeps running is logged again when it is this many times as old.
inline constexpr std::int64_t stuck_report_backoff = 30;

/// Each `now` is the time since the runtime started. Call the members only on the worker that runs
/// the cell's turn.
class HandlerAges {
public:
    static constexpr Duration scan_interval = seconds(5); ///< See `scan_for_blocked_handlers`.
    struct Backlog {
        Duration seen_at;
        std::uint64_t messages = 0; ///< The length of the mailbox.
    };

    /// Starts to time the cell's handler unless that has been done. Returns how many calls have
    /// found it overdue.
    int watch(Cell& cell, Duration now);
    /// Returns the age of the cell's handler if it is overdue, and then extends its time.
    std::optional<Duration> take_overdue(Cell const& cell, Duration now);
    /// Returns the backlog that the first call during the cell's handler has passed as `present`.
    Backlog first_backlog(Cell& cell, Backlog present);
    /// Records that the cell's handler is blocked. Returns true for the handler's first call.
    bool record_blocked(Cell& cell, std::string const& warning, Duration now);
    /// Returns the warning about a handler that is still blocked, or an empty string. Any thread
    /// may call it.
    std::string blocked_warning(Duration now);

private:
    struct Watched {
        std::optional<Duration> since; // set by `watch`
        Duration max_age;
        int times_overdue = 0;
        std::optional<Backlog> first_backlog;
        bool is_blocked = false;
    };

    Watched& find_or_add(Cell& cell);

    Lock lock_;
    std::unordered_map<Cell const*, Watched> handlers_;
    std::size_t size_after_pruning_ = 0;
    std::string blocked_warning_;
    Duration blocked_seen_at_;
};

} // namespace janus::detail
