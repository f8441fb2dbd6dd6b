#include "parts/reminders/reminder_alarm.hpp"

#include <algorithm>
#include <utility>

#include <janus/mailbox.hpp>

#include "commit/grain_bugs.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

namespace {

// A longer wait is armed in parts, so that it cannot overflow the runtime's clock.
constexpr Duration max_alarm_delay = days(36'500);

} // namespace

std::int64_t wall_milliseconds(Cell const& cell)
{
    return cell.runtime->clock().wall_nanoseconds() / 1'000'000;
}

void ReminderAlarm::Pause::extend(std::int64_t now)
{
    until = now + backoff.next_without_jitter().millis();
}

std::optional<std::pair<std::int64_t, Reminder>> ReminderAlarm::first_of(
    Reminders const& reminders) const
{
    std::optional<std::pair<std::int64_t, Reminder>> first;
    reminders.for_each([&](Reminder reminder) {
        std::int64_t time = reminder.due;
        if (auto const failed = failures_.find(reminder.name);
            failed != failures_.end() && reminders.contains(failed->second.reminder)) {
            time = std::max(time, failed->second.pause.until);
        }
        if (!first || time < first->first) {
            first.emplace(time, std::move(reminder));
        }
    });
    return first;
}

std::optional<Reminder> ReminderAlarm::next_to_fire(Reminders const& reminders)
{
    auto const first = firing_ ? std::nullopt : first_of(reminders);
    if (!first) {
        return std::nullopt;
    }
    auto const& [time, reminder] = *first;
    if (time > round_time_) {
        if (std::exchange(round_has_fired_, false) && has_message(cell_)) {
            return std::nullopt;
        }
        round_time_ = wall_milliseconds(cell_);
    }
    if (time > round_time_ && !cell_.runtime->should_inject(bugs::reminds_early)) {
        return std::nullopt;
    }
    return reminder;
}

void ReminderAlarm::begin_firing(Reminder reminder)
{
    firing_ = Firing{std::move(reminder)};
    round_has_fired_ = true;
}

void ReminderAlarm::confirm(Reminders const& reminders)
{
    if (firing_ && firing_->is_complete) {
        firing_.reset();
    }
    std::erase_if(failures_,
                  [&](auto const& entry) { return !reminders.contains(entry.second.reminder); });
    activation_ = {};
}

void ReminderAlarm::set_for(Reminders const& reminders)
{
    // While a hook runs, its reminder is still due and would wake the cell again and again.
    if (auto const first = firing_ ? std::nullopt : first_of(reminders)) {
        wake_at(std::max(first->first, activation_.until));
    } else {
        wake_time_.reset();
        disarm(timer_);
    }
}

// Timers use the monotonic clock and reminders the wall clock, so a timer that has fired may have
// to be armed again.
void ReminderAlarm::wake_at(std::int64_t time)
{
    if (std::exchange(wake_time_, time) == time && !timer_.fired.load(std::memory_order_acquire)) {
        return;
    }
    disarm(timer_);
    std::int64_t const left =
        std::clamp<std::int64_t>(time - wall_milliseconds(cell_), 1, max_alarm_delay.millis());
    arm(timer_, cell_, now_milliseconds(cell_) + left);
}

std::optional<ReminderAlarm::Retry> ReminderAlarm::activation_ended(Ending ending)
{
    std::int64_t const now = wall_milliseconds(cell_);
    std::optional<Retry> retry;
    if (std::optional<Firing> const firing = std::exchange(firing_, std::nullopt);
        firing && (stored.contains(firing->reminder) || ending == Ending::commit_unknown)) {
        Failure& failure = failures_[firing->reminder.name];
        failure.reminder = firing->reminder;
        failure.pause.extend(now);
        retry = Retry{failure.reminder.name, failure.pause.backoff.last()};
    }
    auto const first = first_of(stored);
    // With `@persist(.manual)`, a reminder that has fired is due again unless that was saved.
    bool const is_left_over = !retry && first && first->first <= now;
    if (ending != Ending::state_known || is_left_over) {
        activation_.extend(now);
    }
    if (ending == Ending::commit_unknown) {
        wake_at(activation_.until);
    } else {
        set_for(stored);
    }
    return retry;
}

bool ReminderAlarm::take_activation_request()
{
    if (!wake_time_) {
        return false;
    }
    if (wall_milliseconds(cell_) < *wake_time_) {
        wake_at(*wake_time_);
        return false;
    }
    wake_time_.reset();
    return true;
}

void ReminderAlarm::note_overdue_row()
{
    if (!is_backing_off()) {
        wake_time_ = 0;
    }
}

bool ReminderAlarm::is_backing_off() const
{
    std::int64_t const now = wall_milliseconds(cell_);
    return now < activation_.until ||
           std::ranges::any_of(
               failures_, [now](auto const& entry) { return now < entry.second.pause.until; });
}

} // namespace janus::detail
