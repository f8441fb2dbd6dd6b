#include "parts/reminders/grain_reminders.hpp"

#include <algorithm>

#include <fmt/format.h>

#include <janus/error.hpp>
#include <janus/values/panic.hpp>

#include "activation/grain_host.hpp"
#include "calendar/schedule.hpp"
#include "commit/committer.hpp"
#include "commit/grain_metrics.hpp"
#include "message/runtime.hpp"
#include "message/simulation_observer.hpp"
#include "parts/expiry/expiry.hpp"

namespace janus::detail {

namespace {

// Every firing costs a commit, so anything more frequent is a job for `send_after`.
constexpr Duration min_reminder_time = seconds(1);
// A row has no reminder if its due time is 0. The upper limit is the end of the year 9999.
constexpr std::int64_t min_due_time = 1;
constexpr std::int64_t max_due_time = 253'402'300'799'999;

std::int64_t period_of(Duration every)
{
    return every > Duration() ? std::max(every, min_reminder_time).millis() : 0;
}

// Takes the place of the hook, so that the reminder stays stored and backs off.
Behaviour fail_to_fire(String name, DecodeError error)
{
    throw EscapedError(Error(
        "InvalidSchedule",
        String(fmt::format("reminder '{}' cannot fire: {}", name.view(), error.message().view()))));
    co_return;
}

} // namespace

// A type without the hook has no alarm. Its reminders stay stored for a version that has one.
ReminderAlarm* GrainReminders::ensure_alarm()
{
    if (!alarm_ && grain_.type().has_reminder_hook) {
        alarm_ = std::make_unique<ReminderAlarm>(grain_.cell());
    }
    return alarm_.get();
}

// A type without the hook has an alarm only until the activation that checks its expiry.
void GrainReminders::note_overdue_row()
{
    if (!alarm_ && expires(grain_.type())) {
        alarm_ = std::make_unique<ReminderAlarm>(grain_.cell());
    }
    if (ensure_alarm() != nullptr) {
        alarm_->note_overdue_row();
    }
}

// A grain that stores nothing has its reminders only in the alarm.
void GrainReminders::restore(GrainState& state)
{
    if (!grain_.type().has_reminder_hook) {
        alarm_.reset();
    } else if (alarm_ && grain_.type().persist == Persist::never) {
        state.reminders = alarm_->stored;
    } else if (alarm_ || (!state.reminders.is_empty() && ensure_alarm() != nullptr)) {
        state.reminders_changed |= state.reminders.apply_current_zone_rules();
        alarm_->stored = state.reminders;
    }
}

void GrainReminders::remind(GrainState& state, String const& name, Duration after, Duration every)
{
    std::int64_t const now = wall_milliseconds(grain_.cell());
    std::int64_t const due = now + std::max(after, min_reminder_time).millis();
    set(state, {name, due, period_of(every)}, now);
}

void GrainReminders::remind_at(GrainState& state, String const& name, Timestamp at, Duration every)
{
    std::int64_t const due = std::clamp(at.millis(), min_due_time, max_due_time);
    set(state, {name, due, period_of(every)}, wall_milliseconds(grain_.cell()));
}

void GrainReminders::remind_cron(GrainState& state, String const& name, CronRule const& rule,
                                 std::source_location where)
{
    if (state.reminders.has_rule(name, rule)) {
        return;
    }
    std::int64_t const now = wall_milliseconds(grain_.cell());
    Result<Reminder, DecodeError> const reminder = next_cron_reminder(name, rule, now);
    if (reminder.is_error()) {
        panic("",
              fmt::format("reminder '{}' cannot be set: {}", name.view(),
                          reminder.error().message().view()),
              where);
    }
    set(state, *reminder, now);
}

void GrainReminders::set(GrainState& state, Reminder const& reminder, std::int64_t now)
{
    state.reminders.set(reminder, now);
    state.reminders_changed = true;
    ensure_alarm();
}

void GrainReminders::note_written(GrainState const& state, bool is_erasure)
{
    if (alarm_) {
        alarm_->stored = is_erasure ? Reminders() : state.reminders;
    }
}

// Neither the turn before a hook nor the turn after it overlaps with the hook's commit, so that a
// failed commit is blamed on the right one.
Activation::Step GrainReminders::step(GrainState const& state, bool is_committing)
{
    using Step = Activation::Step;
    if (!is_committing) {
        alarm_->confirm(state.reminders);
    } else if (alarm_->is_firing()) {
        return Step::wait;
    }
    if (grain_.phase() != Phase::running || grain_.host().is_stopping()) {
        return Step::proceed;
    }
    if (std::optional<Reminder> due = alarm_->next_to_fire(state.reminders)) {
        if (is_committing) {
            return Step::wait;
        }
        alarm_->begin_firing(*std::move(due));
        return Step::fire_reminder;
    }
    alarm_->set_for(state.reminders);
    if (state.reminders.is_empty() && alarm_->stored.is_empty() && !alarm_->is_firing() &&
        !is_committing) {
        alarm_.reset();
    }
    return Step::proceed;
}

Behaviour GrainReminders::fire(GrainState& state)
{
    JANUS_ASSERT(alarm_ && alarm_->is_firing());
    Reminder const& reminder = alarm_->firing();
    if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
        sim_observer->reminds(activation_of(grain_.cell()), reminder.due);
    }
    grain_.runtime().get<GrainMetrics>().reminder_delay.observe(
        milliseconds(wall_milliseconds(grain_.cell()) - reminder.due));
    // Without its zone the reminder could not be advanced, and the hook would run again and again.
    if (reminder.rule) {
        auto const schedule =
            Schedule::parse(reminder.rule->cron.view(), reminder.rule->zone.view());
        if (schedule.is_error()) {
            return fail_to_fire(reminder.name, schedule.error());
        }
    }
    return state.object->on_reminder(reminder.name, Timestamp::from_milliseconds(reminder.due));
}

void GrainReminders::complete(GrainState& state, Committer& committer)
{
    JANUS_ASSERT(alarm_ && alarm_->is_firing());
    // A `save()` in the hook comes too early to include the completion. If the program has left
    // nothing unsaved, the completion can be stored without storing anything else.
    if (grain_.type().persist == Persist::manual && !state.is_erased() &&
        !state.has_changed(Moment::mid_turn)) {
        committer.request_save();
    }
    state.reminders_changed |=
        state.reminders.complete(alarm_->firing(), wall_milliseconds(grain_.cell()));
    alarm_->complete_firing();
}

void GrainReminders::hand_to_alarm(GrainState const& state, ReminderAlarm::Ending ending)
{
    using Ending = ReminderAlarm::Ending;
    if (!alarm_ || grain_.host().is_stopping()) {
        alarm_.reset();
        return;
    }
    if (ending != Ending::activation_failed && grain_.type().persist == Persist::never) {
        alarm_->stored = state.reminders;
    }
    if (auto const retry = alarm_->activation_ended(ending)) {
        grain_.runtime().log().write(
            LogLevel::warning,
            fmt::format("reminder '{}' of {} did not complete and will fire again in {} s",
                        retry->name.view(), grain_.text(), retry->delay.seconds()));
    }
    if (ending == Ending::state_known && alarm_->stored.is_empty()) {
        alarm_.reset();
    }
}

} // namespace janus::detail
