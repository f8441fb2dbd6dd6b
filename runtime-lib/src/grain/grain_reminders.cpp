#include "grain/grain_reminders.hpp"

#include <algorithm>

#include <fmt/format.h>

#include "grain/committer.hpp"
#include "grain/grain_host.hpp"
#include "message/runtime.hpp"
#include "message/simulation_observer.hpp"

namespace janus::detail {

namespace {

// Every firing costs a commit, so anything more frequent is a job for `send_after`.
constexpr Duration min_reminder_time = seconds(1);

} // namespace

// A type without the hook has no alarm. Its reminders stay stored for a version that has one.
ReminderAlarm* GrainReminders::ensure_alarm()
{
    if (!alarm_ && grain_.type().has_reminder_hook) {
        alarm_ = std::make_unique<ReminderAlarm>(grain_.cell());
    }
    return alarm_.get();
}

void GrainReminders::note_overdue_row()
{
    if (ensure_alarm() != nullptr) {
        alarm_->note_overdue_row();
    }
}

// A grain that stores nothing has its reminders only in the alarm.
void GrainReminders::restore(GrainState& state)
{
    if (alarm_ && grain_.type().persist == Persist::never) {
        state.reminders = alarm_->stored;
    } else if (alarm_ || (!state.reminders.is_empty() && ensure_alarm() != nullptr)) {
        alarm_->stored = state.reminders;
    }
}

void GrainReminders::remind(GrainState& state, String const& name, Duration after, Duration every)
{
    std::int64_t const now = wall_milliseconds(grain_.cell());
    std::int64_t const due = now + std::max(after, min_reminder_time).millis();
    std::int64_t const period =
        every > Duration() ? std::max(every, min_reminder_time).millis() : 0;
    state.reminders.set({name, due, period}, now);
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
    grain_.runtime().metrics.reminder_delay.observe(
        milliseconds(wall_milliseconds(grain_.cell()) - reminder.due));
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
