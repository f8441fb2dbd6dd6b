#pragma once
// ReminderTimer decides when the reminders of one grain fire. It outlives the grain's activations,
// so that it can back off after a failure. Only the turns of the
// grain's cell may use it. All times are milliseconds since 1970.

#include <cstdint>
#include <map>
#include <optional>

#include <janus/values/time_values.hpp>

#include "activation/due_work.hpp"
#include "parts/reminders/reminders.hpp"
#include "seams/backoff.hpp"

namespace janus::detail {

class ReminderTimer {
public:
    explicit ReminderTimer(Cell& cell) : cell_(cell) {}

    /// Returns the reminder that should fire before the next message, if there is one. Reminders
    /// fire one at a time, and in rounds: one waiting message is handled between two rounds, so
    /// that slow or failing hooks cannot starve the mailbox.
    std::optional<Reminder> next_to_fire(Reminders const& reminders);
    /// Keeps the reminders of this name from firing for a while.
    void hold(Reminder const& reminder, Duration time);
    void begin_firing(Reminder reminder);
    void complete_firing() { firing_->is_complete = true; }
    /// Returns true from `begin_firing` until the completion is confirmed.
    bool is_firing() const { return firing_.has_value(); }
    Reminder const& firing() const { return firing_->reminder; }
    /// Reports that no commit is in flight, which confirms a completed hook.
    void confirm(Reminders const& reminders);
    /// Makes sure that the cell is woken when the next of `reminders` may fire.
    void set_for(Reminders const& reminders);

    /// Returns the time until the first of `reminders` may fire, which is negative if it is late.
    std::optional<Duration> time_until_first(Reminders const& reminders) const;

    struct Retry {
        String name;
        Duration delay;
    };
    /// Stops the timer when an activation ends. An unconfirmed firing counts as a failure, and the
    /// result then says when that reminder is tried again.
    std::optional<Retry> end_activation(bool is_commit_unknown);
    /// Returns true while a reminder is being delayed after a failure.
    bool is_backing_off() const;
    /// Returns true until each reminder that has failed has completed or is gone.
    bool has_failures() const { return !failures_.empty(); }

    /// The reminders that the next activation is expected to start with. It is empty while the
    /// grain has a restored state.
    Reminders stored;

private:
    struct Pause {
        // A transient failure is retried soon, and a permanent one costs one log entry per minute.
        RetryBackoff backoff{seconds(1), seconds(60)};
        std::int64_t until = 0;

        void extend(std::int64_t now);
    };
    struct Failure {
        Reminder reminder;
        Pause pause;
    };
    struct Firing {
        Reminder reminder;
        bool is_complete = false;
    };

    /// Returns the reminder that may fire first, and when.
    std::optional<std::pair<std::int64_t, Reminder>> first_of(Reminders const& reminders) const;
    void wake_at(std::int64_t time);

    Cell& cell_;
    ResumeTimer timer_;
    std::optional<std::int64_t> wake_time_;
    std::optional<Firing> firing_;
    std::int64_t round_time_ = 0; // the current round fires what was due at this time
    bool round_has_fired_ = false;
    std::map<String, Failure> failures_; // by the name of the reminder
};

} // namespace janus::detail
