// How a grain sets its reminders, fires them between messages, and hands them to its alarm when
// the activation ends. A reminder stays in the state until its hook has completed (decision 100).

#include <algorithm>

#include <fmt/format.h>

#include <janus/detail/grain/grain_activation.hpp>

#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "grain/reminder_alarm.hpp"
#include "message/runtime.hpp"
#include "message/simulation_observer.hpp"

namespace janus::detail {

namespace {

// Every firing costs a commit, so anything more frequent is a job for `send_after`.
constexpr Duration min_reminder_time = seconds(1);

} // namespace

// A type without the hook has no alarm. Its reminders stay stored for a version that has one.
ReminderAlarm* GrainActivation::ensure_alarm()
{
    if (!alarm_ && type_.has_reminder_hook) {
        alarm_ = std::make_unique<ReminderAlarm>(cell_);
    }
    return alarm_.get();
}

void GrainActivation::remind(String const& name, Duration after, Duration every)
{
    std::int64_t const now = wall_milliseconds(cell_);
    std::int64_t const due = now + std::max(after, min_reminder_time).millis();
    std::int64_t const period =
        every > Duration() ? std::max(every, min_reminder_time).millis() : 0;
    incarnation_->reminders.set({name, due, period}, now);
    incarnation_->reminders_changed = true;
    ensure_alarm();
}

void GrainActivation::forget(String const& name)
{
    incarnation_->reminders_changed |= incarnation_->reminders.forget(name);
}

void GrainActivation::note_overdue_row()
{
    // An active grain looks at its reminders whenever its cell is woken, as it is now.
    if (!incarnation_ && ensure_alarm() != nullptr) {
        alarm_->note_overdue_row();
    }
}

bool GrainActivation::delays_reminders() const
{
    return alarm_ && alarm_->is_backing_off();
}

// Neither the turn before a hook nor the turn after it overlaps with the hook's commit, so that a
// failed commit is blamed on the right one.
GrainActivation::Step GrainActivation::step_for_reminders()
{
    if (!commit_is_open()) {
        alarm_->confirm(incarnation_->reminders);
    } else if (alarm_->is_firing()) {
        return Step::wait;
    }
    if (cell_.phase.load(std::memory_order_relaxed) != Phase::running || host_.is_stopping()) {
        return Step::proceed;
    }
    if (std::optional<Reminder> due = alarm_->next_to_fire(incarnation_->reminders)) {
        if (commit_is_open()) {
            return Step::wait;
        }
        alarm_->begin_firing(*std::move(due));
        return Step::fire_reminder;
    }
    alarm_->set_for(incarnation_->reminders);
    if (incarnation_->reminders.is_empty() && alarm_->stored.is_empty() && !alarm_->is_firing() &&
        !commits_) {
        alarm_.reset();
    }
    return Step::proceed;
}

Behaviour GrainActivation::fire_reminder()
{
    Reminder const& reminder = alarm_->firing();
    if (SimulationObserver* const sim_observer = cell_.runtime->sim_observer()) {
        sim_observer->reminds(*this, reminder.due);
    }
    cell_.runtime->metrics.reminder_delay.observe(
        milliseconds(wall_milliseconds(cell_) - reminder.due));
    return incarnation_->grain->on_reminder(reminder.name,
                                            Timestamp::from_milliseconds(reminder.due));
}

void GrainActivation::complete_reminder()
{
    // A `save()` in the hook comes too early to include the completion. If the program has left
    // nothing unsaved, the completion can be stored without storing anything else.
    if (type_.persist == Persist::manual && !incarnation_->erased_state &&
        !has_changed(Moment::mid_turn)) {
        request_save();
    }
    incarnation_->reminders_changed |=
        incarnation_->reminders.complete(alarm_->firing(), wall_milliseconds(cell_));
    alarm_->complete_firing();
}

void GrainActivation::hand_reminders_to_alarm(Phase phase)
{
    if (host_.is_stopping()) {
        alarm_.reset();
        return;
    }
    bool const has_started = phase != Phase::starting;
    if (has_started && type_.persist == Persist::never) {
        alarm_->stored = incarnation_->reminders;
    }
    using Ending = ReminderAlarm::Ending;
    Ending const ending = !has_started           ? Ending::activation_failed
                          : has_unstored_turns() ? Ending::commit_unknown
                                                 : Ending::state_known;
    if (auto const retry = alarm_->activation_ended(ending)) {
        cell_.runtime->log().write(
            LogLevel::warning,
            fmt::format("reminder '{}' of {} did not complete and will fire again in {} s",
                        retry->name.view(), text(), retry->delay.millis() / 1'000));
    }
    if (ending == Ending::state_known && alarm_->stored.is_empty()) {
        alarm_.reset();
    }
}

} // namespace janus::detail
