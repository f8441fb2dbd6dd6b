#include "parts/reminders/reminder_timer.hpp"

#include <algorithm>
#include <utility>

#include <janus/mailbox.hpp>

#include "commit/grain_bugs.hpp"
#include "commit/grain_context.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

void ReminderTimer::Pause::extend(std::int64_t now)
{
    until = now + backoff.next_without_jitter().millis();
}

std::optional<std::pair<std::int64_t, Reminder>> ReminderTimer::first_of(
    Reminders const& reminders) const
{
    std::optional<std::pair<std::int64_t, Reminder>> first;
    for (ReminderList const* const list : reminders.lists()) {
        for (auto [time, position] : list->by_time()) {
            if (first && time >= first->first) {
                break;
            }
            Reminder const& reminder = (*list)[position];
            if (auto const failed = failures_.find(reminder.name);
                failed != failures_.end() && reminders.contains(failed->second.reminder)) {
                time = std::max(time, failed->second.pause.until);
            }
            if (!first || time < first->first) {
                first.emplace(time, reminder);
            }
        }
    }
    return first;
}

std::optional<Reminder> ReminderTimer::next_to_fire(Reminders const& reminders)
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

void ReminderTimer::hold(Reminder const& reminder, Duration time)
{
    Failure& failure = failures_[reminder.name];
    failure.reminder = reminder;
    failure.pause.until = wall_milliseconds(cell_) + time.millis();
}

void ReminderTimer::begin_firing(Reminder reminder)
{
    firing_ = Firing{std::move(reminder)};
    round_has_fired_ = true;
}

void ReminderTimer::confirm(Reminders const& reminders)
{
    if (firing_ && firing_->is_complete) {
        firing_.reset();
    }
    std::erase_if(failures_,
                  [&](auto const& entry) { return !reminders.contains(entry.second.reminder); });
}

void ReminderTimer::set_for(Reminders const& reminders)
{
    // While a hook runs, its reminder is still due and would wake the cell again and again.
    if (auto const first = firing_ ? std::nullopt : first_of(reminders)) {
        wake_at(first->first);
    } else {
        wake_time_.reset();
        disarm(timer_);
    }
}

// Timers use the monotonic clock and reminders the wall clock, so a timer that has fired may have
// to be armed again.
void ReminderTimer::wake_at(std::int64_t time)
{
    if (std::exchange(wake_time_, time) == time && !timer_.fired.load(std::memory_order_acquire)) {
        return;
    }
    disarm(timer_);
    std::int64_t const left =
        std::clamp<std::int64_t>(milliseconds_until(cell_, time), 1, max_timer_delay.millis());
    timer_.start(cell_, milliseconds(now_milliseconds(cell_) + left),
                 ResumeTimer::Purpose::due_work_in_cell);
}

std::optional<ReminderTimer::Retry> ReminderTimer::end_activation(bool is_commit_unknown)
{
    std::int64_t const now = wall_milliseconds(cell_);
    std::optional<Retry> retry;
    if (std::optional<Firing> const firing = std::exchange(firing_, std::nullopt);
        firing && (stored.contains(firing->reminder) || is_commit_unknown)) {
        Failure& failure = failures_[firing->reminder.name];
        failure.reminder = firing->reminder;
        failure.pause.extend(now);
        retry = Retry{failure.reminder.name, failure.pause.backoff.last()};
    }
    set_for({});
    return retry;
}

std::optional<Duration> ReminderTimer::time_until_first(Reminders const& reminders) const
{
    auto const first = first_of(reminders);
    if (!first) {
        return std::nullopt;
    }
    return milliseconds(
        std::min(milliseconds_until(cell_, first->first), max_timer_delay.millis()));
}

bool ReminderTimer::is_backing_off() const
{
    std::int64_t const now = wall_milliseconds(cell_);
    return std::ranges::any_of(failures_,
                               [now](auto const& entry) { return now < entry.second.pause.until; });
}

} // namespace janus::detail
