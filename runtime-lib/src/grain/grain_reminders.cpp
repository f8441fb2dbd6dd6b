// Reminders of a grain: kept in its row, rung between its messages. The alarm that wakes a sleeping
// grain lives as long as the process; after that the next message finds what should have rung.

#include <algorithm>
#include <utility>

#include <janus/detail/grain/grain_activation.hpp>
#include <janus/seams.hpp>

#include "actor/extras.hpp"
#include "grain/grain_host.hpp"
#include "grain/incarnation.hpp"
#include "message/runtime.hpp"
#include "message/witness.hpp"

namespace janus::detail {

namespace {

constexpr std::int64_t shortest_time = 1'000;
constexpr std::int64_t longest_delay = 60'000;

std::int64_t wall_milliseconds(Cell& cell)
{
    return cell.runtime->clock().wall_nanoseconds() / 1'000'000;
}

} // namespace

// Timers measure with another clock, which may be a little ahead: what the alarm rang for is due.
std::int64_t GrainActivation::due_by_now() const
{
    return std::max(wall_milliseconds(cell_), now_->rung_for);
}

// One that is due and has not rung yet still does, once: it may be what woke the grain.

void GrainActivation::remind(String const& name, Duration after, Duration every)
{
    std::int64_t const period = every.millis() <= 0 ? 0 : std::max(every.millis(), shortest_time);
    std::int64_t const due = wall_milliseconds(cell_) + std::max(after.millis(), shortest_time);
    Reminders kept;
    for (Reminder const& reminder : now_->reminders) {
        if (std::get<0>(reminder) != name) {
            kept.push(reminder);
        } else if (std::get<1>(reminder) <= due_by_now()) {
            kept.push(Reminder(name, std::get<1>(reminder), 0));
        }
    }
    kept.push(Reminder(name, due, period));
    now_->reminders = std::move(kept);
    now_->reminders_changed = true;
}

void GrainActivation::forget(String const& name)
{
    now_->reminders = now_->reminders.filter(
        [&name](Reminder const& reminder) { return std::get<0>(reminder) != name; });
    now_->reminders_changed = true;
}

// Hands what is due to the turn, which calls `on_reminder` before the next message. True if there
// was something.
bool GrainActivation::ring()
{
    if (now_->reminders.len() == 0 && !alarm_) {
        return false;
    }
    bool rings = false;
    bool const running = cell_.phase.load(std::memory_order_relaxed) == Phase::running;
    std::int64_t const now = due_by_now();
    Reminders left;
    for (auto const& [name, due, every] : Reminders(now_->reminders)) {
        if (!running || (due > now && !cell_.runtime->strikes(Faults::Site::bug_reminds_early))) {
            left.push(Reminder(name, due, every));
            continue;
        }
        rings = true;
        if (Witness* const witness = cell_.runtime->witness()) {
            witness->reminds(*this, due);
        }
        cell_.runtime->metrics.observe("reminder_delay_seconds", (now - due) * 1'000'000);
        now_->reminders_changed = true;
        auto handler = [this, what = name, at = Timestamp::from_milliseconds(due)](
                           Pid, ExitReason const&) { return now_->grain->on_reminder(what, at); };
        cell_.extras->postponed.push_back({Pid{}, ExitReason{}, std::move(handler)});
        if (every > 0) {
            // Missed periods are not made up for.
            left.push(Reminder(name, due + every * ((now - due) / every + 1), every));
        }
    }
    now_->reminders = std::move(left);
    if (!rings && alarm_) {
        alarm_->delay = shortest_time;
    }
    set_alarm();
    return rings;
}

void GrainActivation::set_alarm()
{
    if (now_->reminders.len() == 0 || host_.is_stopping()) {
        alarm_.reset();
        return;
    }
    std::int64_t const earliest = now_->next_reminder();
    if (!alarm_) {
        alarm_ = std::make_unique<Alarm>();
    }
    if (alarm_->timer.fired.exchange(false, std::memory_order_acq_rel)) {
        alarm_->is_set = false;
    }
    if (alarm_->is_set && alarm_->due == earliest) {
        return;
    }
    alarm_->is_set = true;
    alarm_->due = earliest;
    disarm(alarm_->timer);
    std::int64_t const left = std::max<std::int64_t>(earliest - wall_milliseconds(cell_), 1);
    arm(alarm_->timer, cell_, now_milliseconds(cell_) + left);
}

// The activation is over. If it failed to do what was due, it is not tried again at once.
void GrainActivation::snooze()
{
    if (!alarm_ || host_.is_stopping()) {
        alarm_.reset();
        return;
    }
    std::int64_t left = alarm_->due - wall_milliseconds(cell_);
    if (left <= 0) {
        alarm_->delay = std::min(alarm_->delay * 2, longest_delay);
        left = alarm_->delay;
    }
    disarm(alarm_->timer);
    alarm_->timer.fired.store(false, std::memory_order_relaxed);
    alarm_->is_set = true;
    arm(alarm_->timer, cell_, now_milliseconds(cell_) + left);
}

} // namespace janus::detail
