// Keeps one record for each handler that is being timed. A record is valid only while its cell has
// `watched_handler_bit` set, and the others are pruned whenever the table has doubled.

#include "message/observation/handler_ages.hpp"

#include <janus/reply.hpp>

#include "seams/threshold.hpp"

namespace janus::detail {

namespace {

bool is_handler_watched(Cell const& cell)
{
    return (cell.handled.load(std::memory_order_relaxed) & watched_handler_bit) != 0;
}

} // namespace

HandlerAges::Watched& HandlerAges::find_or_add(Cell& cell)
{
    if (auto const found = handlers_.find(&cell);
        found != handlers_.end() && is_handler_watched(cell)) {
        return found->second;
    }
    if (handlers_.size() >= 2 * size_after_pruning_ + CoreThresholds::min_handlers_to_prune()) {
        std::erase_if(handlers_,
                      [](auto const& entry) { return !is_handler_watched(*entry.first); });
        size_after_pruning_ = handlers_.size();
    }
    cell.handled.fetch_or(watched_handler_bit, std::memory_order_relaxed);
    return handlers_[&cell] = Watched();
}

int HandlerAges::watch(Cell& cell, Duration now)
{
    LockGuard const guard(lock_);
    Watched& handler = find_or_add(cell);
    if (!handler.since) {
        handler.since = now;
        // From this age on, the asks that wait behind the handler fail.
        handler.max_age = default_ask_timeout;
    }
    return now - *handler.since >= handler.max_age ? ++handler.times_overdue : 0;
}

HandlerAges::Backlog HandlerAges::first_backlog(Cell& cell, Backlog present)
{
    LockGuard const guard(lock_);
    std::optional<Backlog>& first = find_or_add(cell).first_backlog;
    return first ? *first : first.emplace(present);
}

bool HandlerAges::record_blocked(Cell& cell, std::string const& warning, Duration now)
{
    LockGuard const guard(lock_);
    blocked_warning_ = warning;
    blocked_seen_at_ = now;
    return !std::exchange(find_or_add(cell).is_blocked, true);
}

std::string HandlerAges::blocked_warning(Duration now)
{
    LockGuard const guard(lock_);
    return now - blocked_seen_at_ <= scan_interval * 2 ? blocked_warning_ : "";
}

std::optional<Duration> HandlerAges::take_overdue(Cell const& cell, Duration now)
{
    if (!is_handler_watched(cell)) {
        return std::nullopt;
    }
    LockGuard const guard(lock_);
    auto const found = handlers_.find(&cell);
    if (found == handlers_.end() || !found->second.since ||
        now - *found->second.since < found->second.max_age) {
        return std::nullopt;
    }
    Duration const age = now - *found->second.since;
    found->second.max_age = age * stuck_report_backoff;
    found->second.times_overdue = 0;
    return age;
}

} // namespace janus::detail
