#include "grain/reminders.hpp"

#include <algorithm>
#include <utility>

namespace janus::detail {

std::int64_t Reminders::earliest() const
{
    std::int64_t first = 0;
    for (auto const& [name, due, period] : stored) {
        first = first == 0 ? due : std::min(first, due);
    }
    return first;
}

bool Reminders::contains(Reminder const& reminder) const
{
    return std::ranges::any_of(stored, [&](auto const& entry) {
        auto const& [name, due, period] = entry;
        return due == reminder.due && name == reminder.name;
    });
}

void Reminders::set(Reminder const& reminder, std::int64_t now)
{
    // Only the earliest firing is kept. Otherwise a hook that sets its reminder and then fails
    // would leave one more behind at each attempt.
    std::int64_t overdue = INT64_MAX;
    for (auto const& [name, due, period] : std::as_const(stored)) {
        if (name == reminder.name) {
            overdue = std::min(overdue, due);
        }
    }
    forget(reminder.name);
    if (overdue <= now) {
        stored.push({reminder.name, overdue, 0});
    }
    stored.push({reminder.name, reminder.due, reminder.period});
}

bool Reminders::forget(String const& name)
{
    std::int64_t const count = stored.len();
    stored = stored.filter([&name](auto const& entry) { return std::get<0>(entry) != name; });
    return stored.len() != count;
}

bool Reminders::complete(Reminder const& fired, std::int64_t now)
{
    if (!contains(fired)) {
        return false;
    }
    for (auto const& [name, due, period] : std::exchange(stored, {})) {
        if (due != fired.due || name != fired.name) {
            stored.push({name, due, period});
        } else if (period > 0) {
            std::int64_t const missed = std::max<std::int64_t>(now - due, 0) / period;
            stored.push({name, due + (missed + 1) * period, period});
        }
    }
    return true;
}

} // namespace janus::detail
