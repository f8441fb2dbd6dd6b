#pragma once
// GrainReminders sets a grain's reminders, fires them between messages, and hands them to the alarm
// when an incarnation ends. A reminder stays in the state until its hook has completed (decision
// 100). Only the turns of the grain's cell may use it.

#include <memory>
#include <source_location>

#include "actor/activation.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"
#include "parts/reminders/reminder_alarm.hpp"

namespace janus::detail {

class Committer;

class GrainReminders {
public:
    explicit GrainReminders(GrainContext const& grain) : grain_(grain) {}

    /// Returns false if the grain has no reminder that this node must fire.
    bool has_alarm() const { return alarm_ != nullptr; }
    void drop_alarm() { alarm_.reset(); }
    /// Returns true while a reminder is being delayed after a failure.
    bool is_backing_off() const { return alarm_ && alarm_->is_backing_off(); }

    // -- While the grain is inactive

    /// Returns the reminders that the next activation is expected to start with, or null.
    Reminders const* kept() const { return alarm_ ? &alarm_->stored : nullptr; }
    /// Reports that the reminder scan has found the grain's row overdue.
    void note_overdue_row();
    /// Returns true once when the grain should be activated to look at its reminders.
    bool take_activation_request() { return alarm_ && alarm_->take_activation_request(); }

    // -- While the grain is active

    /// Sets the alarm for a state that has just been restored.
    void restore(GrainState& state);
    /// Sets a reminder, which fires only once if `every` is zero.
    void remind(GrainState& state, String const& name, Duration after, Duration every);
    void remind_at(GrainState& state, String const& name, Timestamp at, Duration every);
    /// Sets a cron reminder, or panics at `where` if the rule is invalid.
    void remind_cron(GrainState& state, String const& name, CronRule const& rule,
                     std::source_location where);
    /// Reports that a commit of the state, or of its erasure, has started.
    void note_written(GrainState const& state, bool is_erasure);
    /// Decides between two messages whether a reminder fires. The grain must have an alarm.
    Activation::Step step(GrainState const& state, bool is_committing);
    /// Returns the hook to run after the step `fire_reminder`.
    Behaviour fire(GrainState& state);
    /// Removes or advances the reminder whose hook has just returned.
    void complete(GrainState& state, Committer& committer);
    /// Sets the alarm for the next activation when an incarnation ends.
    void hand_to_alarm(GrainState const& state, ReminderAlarm::Ending ending);

private:
    ReminderAlarm* ensure_alarm();
    void set(GrainState& state, Reminder const& reminder, std::int64_t now);

    GrainContext const& grain_;
    std::unique_ptr<ReminderAlarm> alarm_;
};

} // namespace janus::detail
