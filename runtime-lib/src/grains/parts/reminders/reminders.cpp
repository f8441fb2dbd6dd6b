#include "parts/reminders/reminders.hpp"

#include <algorithm>
#include <utility>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/detail/codec/state_parts.hpp>

#include "calendar/schedule.hpp"

namespace janus::detail {

namespace {

// No field of a grain can have these names.
constexpr std::uint32_t timed_tag = field_tag("@reminders");
constexpr std::uint32_t scheduled_tag = field_tag("@schedules");
constexpr std::uint32_t delays_tag = field_tag("@delays");

// A reminder whose zone is missing keeps its due time, and reports the error when it fires.
std::int64_t current_due_time(Reminder const& reminder)
{
    if (!reminder.rule) {
        return reminder.due;
    }
    auto const schedule = Schedule::parse(reminder.rule->cron.view(), reminder.rule->zone.view());
    Occurrence const stored{Timestamp::from_milliseconds(reminder.due),
                            LocalTime(std::chrono::seconds(reminder.local_seconds))};
    return schedule.is_ok() ? schedule->current_instant_of(stored).millis() : reminder.due;
}

} // namespace

Result<Reminder, DecodeError> next_cron_reminder(String const& name, CronRule const& rule,
                                                 std::int64_t time)
{
    auto const schedule = Schedule::parse(rule.cron.view(), rule.zone.view());
    if (schedule.is_error()) {
        return schedule.error();
    }
    Occurrence const next = schedule->next_after(Timestamp::from_milliseconds(time));
    return Reminder{name, next.instant.millis(), 0, rule,
                    next.local_time.time_since_epoch().count()};
}

std::int64_t Reminders::earliest() const
{
    std::int64_t first = 0;
    for_each(
        [&](Reminder const& each) { first = first == 0 ? each.due : std::min(first, each.due); });
    return first;
}

bool Reminders::contains(Reminder const& reminder) const
{
    auto const is_same = [&](auto const& entry) {
        return std::get<1>(entry) == reminder.due && std::get<0>(entry) == reminder.name;
    };
    return std::ranges::any_of(timed_, is_same) || std::ranges::any_of(scheduled_, is_same);
}

bool Reminders::has_rule(String const& name, CronRule const& rule) const
{
    bool is_found = false;
    for_each([&](Reminder const& each) { is_found |= each.name == name && each.rule == rule; });
    return is_found;
}

bool Reminders::has_interval(String const& name, std::int64_t delay, std::int64_t period) const
{
    return period > 0 && delays_.get(name).unwrap_or(period) == delay &&
           std::ranges::any_of(timed_, [&](auto const& entry) {
               return std::get<2>(entry) == period && std::get<0>(entry) == name;
           });
}

bool Reminders::has_series(Reminder const& first, std::int64_t now) const
{
    // The last entry of a name is the present one, because `set` may leave an overdue one before
    // it.
    bool is_same = false;
    for_each([&](Reminder const& each) {
        if (each.name == first.name) {
            bool const has_advanced = each.period > 0 && each.due > first.due &&
                                      each.due - each.period <= now &&
                                      (each.due - first.due) % each.period == 0;
            is_same = !each.rule && each.period == first.period &&
                      (each.due == first.due || has_advanced);
        }
    });
    return is_same;
}

void Reminders::add(Reminder const& reminder)
{
    if (reminder.rule) {
        scheduled_.push({reminder.name, reminder.due, reminder.rule->cron, reminder.rule->zone,
                         reminder.local_seconds});
    } else {
        timed_.push({reminder.name, reminder.due, reminder.period});
    }
}

void Reminders::set(Reminder const& reminder, std::int64_t now)
{
    // Only the earliest firing is kept. Otherwise a hook that sets its reminder and then fails
    // would leave one more behind at each attempt.
    std::int64_t overdue = INT64_MAX;
    for_each([&](Reminder const& each) {
        if (each.name == reminder.name) {
            overdue = std::min(overdue, each.due);
        }
    });
    forget(reminder.name);
    if (overdue <= now) {
        add({reminder.name, overdue});
    }
    add(reminder);
    if (reminder.period > 0) {
        delays_.set(reminder.name, 0);
    }
}

void Reminders::set_after(Reminder const& reminder, std::int64_t now)
{
    set(reminder, now);
    if (reminder.period > 0 && reminder.due - now != reminder.period) {
        delays_.set(reminder.name, reminder.due - now);
    } else {
        delays_.remove(reminder.name);
    }
}

bool Reminders::forget(String const& name)
{
    delays_.remove(name);
    std::int64_t const count = timed_.len() + scheduled_.len();
    auto const is_other = [&name](auto const& entry) { return std::get<0>(entry) != name; };
    timed_ = timed_.filter(is_other);
    scheduled_ = scheduled_.filter(is_other);
    return timed_.len() + scheduled_.len() != count;
}

bool Reminders::complete(Reminder const& fired, std::int64_t now)
{
    if (!contains(fired)) {
        return false;
    }
    Reminders remaining;
    for_each([&](Reminder const& each) {
        std::int64_t const time = std::max(now, each.due); // the wall clock may have gone back
        if (each.due != fired.due || each.name != fired.name) {
            remaining.add(each);
        } else if (each.rule) {
            remaining.add(next_cron_reminder(each.name, *each.rule, time).unwrap());
        } else if (each.period > 0) {
            std::int64_t const missed = (time - each.due) / each.period;
            remaining.add({each.name, each.due + (missed + 1) * each.period, each.period});
        }
    });
    remaining.delays_ = std::move(delays_);
    *this = std::move(remaining);
    return true;
}

bool Reminders::apply_current_zone_rules()
{
    if (scheduled_.is_empty()) {
        return false;
    }
    bool has_changed = false;
    Reminders const former = std::exchange(*this, {});
    delays_ = former.delays_;
    former.for_each([&](Reminder each) {
        std::int64_t const due = current_due_time(each);
        has_changed |= std::exchange(each.due, due) != due;
        add(each);
    });
    return has_changed;
}

void Reminders::write(StateWriter& writer) const
{
    if (!timed_.is_empty()) {
        writer.write_field(timed_tag, timed_);
    }
    if (!scheduled_.is_empty()) {
        writer.write_field(scheduled_tag, scheduled_);
    }
    if (!delays_.is_empty()) {
        writer.write_field(delays_tag, delays_);
    }
}

// The fields get no journal, because it would count the runtime's accesses between messages as
// changes.
void Reminders::show(StateParts& parts) const
{
    parts.show_whole(timed_tag, timed_);
    parts.show_whole(scheduled_tag, scheduled_);
    parts.show_whole(delays_tag, delays_);
}

void Reminders::read(StateReader& reader)
{
    reader.read_field(timed_tag, timed_);
    reader.read_field(scheduled_tag, scheduled_);
    reader.read_field(delays_tag, delays_);
}

} // namespace janus::detail
