// RemindersField stores a grain's reminders in its row, RemindersPart fires them, and RemindersKind
// connects both to the activation. The file ends with the functions that the grain's code calls.

#include "parts/reminders/grain_reminders.hpp"

#include <algorithm>
#include <cstdint>
#include <map>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include <janus/codec.hpp>
#include <janus/error.hpp>
#include <janus/grain.hpp>
#include <janus/mailbox.hpp>
#include <janus/values/panic.hpp>
#include <janus/values/time_values.hpp>

#include "activation/due_work.hpp"
#include "activation/grain_host.hpp"
#include "activation/incarnation.hpp"
#include "activation/part_kind.hpp"
#include "calendar/schedule.hpp"
#include "commit/grain_bugs.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_metrics.hpp"
#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"
#include "parts/reminders/reminders.hpp"
#include "seams/backoff.hpp"
#include "turn/turn_runner.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Every firing costs a commit, so anything more frequent is a job for `send_after`.
constexpr Duration min_reminder_time = seconds(1);
// A row has no reminder if its due time is 0. The upper limit is the end of the year 9999.
constexpr Timestamp min_due_time = Timestamp::from_milliseconds(1);
constexpr Timestamp max_due_time = Timestamp::from_milliseconds(253'402'300'799'999);
// A quarantined reminder fires within this time after an operator has released it.
constexpr Duration quarantined_reminder_pause = seconds(10);
// A schedule that is further ahead than this has fired while the clock was wrong. Setting it again
// then restarts it.
constexpr Duration max_clock_difference = hours(1);

std::int64_t period_of(Option<Duration> every)
{
    return every.is_some() ? std::max(*every, min_reminder_time).millis() : 0;
}

// Takes the place of the hook, so that the reminder stays stored and backs off.
Task<> fail_to_fire(String name, DecodeError error)
{
    throw EscapedError(Error(
        "InvalidSchedule",
        String(fmt::format("reminder '{}' cannot fire: {}", name.view(), error.message().view()))));
    co_return;
}

// The hidden field that holds the reminders. They are a part of the user's state, so `erase`
// removes them.
class RemindersField final : public HiddenField {
public:
    static constexpr int rank = field_rank::reminders;

    bool is_bookkeeping() const override { return false; }
    bool is_empty() const override { return value.is_empty(); }
    bool has_pending_work() const override { return !value.is_empty(); }
    bool only_waits() const override { return true; }
    std::int64_t due_time() const override { return value.earliest(); }
    void write(StateWriter& writer) const override { value.write(writer); }
    void show(StateParts& parts) const override { value.show(parts); }
    void erase() override { value.clear(); }
    void roll_back(StateReader& written) override { value.read(written); }

    Reminders value;
};

// The part outlives the grain's activations, so that it can back off after a failure. A type
// without the hook fires nothing. Its reminders stay stored for a version that has one. All times
// are milliseconds since 1970.
class RemindersPart final : public GrainPart {
public:
    static constexpr int rank = part_rank::reminders;

    explicit RemindersPart(GrainActivation& grain) : grain_(grain) {}

    Reminders& reminders() const { return state().ensure_field<RemindersField>().value; }
    std::int64_t now() const { return wall_milliseconds(grain_.cell()); }
    // A schedule that began at `now` could repeat an occurrence within an unconfirmed gap.
    std::int64_t start_of_schedule() const { return wall_time(grain_).millis(); }
    void set(Reminder const& reminder)
    {
        reminders().set(reminder, now());
        state().require_write();
    }
    bool is_due_after(String const& name, std::int64_t time) const
    {
        return std::ranges::any_of(reminders().find(name),
                                   [&](Reminder const& each) { return each.due > time; });
    }
    // Leaves a recurring reminder alone if it already has this delay and period.
    void set_after(String const& name, std::int64_t delay, std::int64_t period)
    {
        std::int64_t const time = millis_rounded_up(wall_time(grain_));
        if (!reminders().has_interval(name, delay, period) ||
            is_due_after(name, time + std::max(delay, period) + max_clock_difference.millis())) {
            reminders().set_after({name, time + delay, period}, time);
            state().require_write();
        }
    }
    // The occurrence that is firing does not count as set, because its hook consumes it.
    void set_at(Reminder const& first)
    {
        bool const is_firing_time =
            firing_ && firing_->reminder.name == first.name && firing_->reminder.has_time_of(first);
        bool const recurs = first.period > 0;
        if ((recurs || !is_firing_time) && reminders().has_series(first, start_of_schedule())) {
            return;
        }
        if (is_firing_time) {
            forget(first.name);
        }
        set(first);
    }
    void forget(String const& name)
    {
        if (reminders().forget(name)) {
            state().require_write();
        }
        is_firing_forgotten_ |= firing_ && firing_->reminder.name == name;
    }

    // -- Called by the activation; see GrainPart

    Reminders const& kept_while_inactive() const { return stored_; }

    // An inactive grain that stores nothing has its reminders only in `stored_`.
    void on_restore(StoreRow const& row) override
    {
        if (grain_.type().persist == Persist::never && !stored_.is_empty()) {
            reminders() = std::move(stored_);
        } else if (has_hook() && reminders().apply_current_zone_rules()) {
            state().require_write();
        }
        stored_ = {};
        reminders().note_stored();
        if (row.has_state && !reminders().is_empty()) {
            startup_.begin(grain_);
        }
        // A quarantined reminder is due again after each pause, which must not run the grain's
        // hooks.
        quarantined_.clear();
        reminders().for_each([this](Reminder const& reminder) {
            if (is_quarantined(reminder.name)) {
                hold_quarantined(reminder);
            }
        });
        if (is_hook_quarantined()) {
            reminders().for_each([this](Reminder const& reminder) { hold(reminder); });
        }
    }

    std::optional<Duration> on_end(IncarnationEnd const& end) override
    {
        using State = IncarnationEnd::State;
        attempt_ = {};
        if (end.state != State::activation_failed && grain_.type().persist == Persist::never &&
            !end.reason.is_abnormal()) {
            reminders().note_stored();
        }
        if (field() != nullptr && stored_.is_empty()) {
            stored_ = field()->value.last_stored();
        }
        // A firing whose commit is not confirmed counts as a failure.
        std::int64_t const time = now();
        Failure* retry = nullptr;
        if (std::optional<Firing> const firing = std::exchange(firing_, std::nullopt);
            firing && (stored_.contains(firing->reminder) || end.state == State::commit_unknown)) {
            retry = &failures_[firing->reminder.name];
            retry->reminder = firing->reminder;
            retry->until = time + retry->backoff.next_without_jitter().millis();
        }
        stop_timer();
        if (!has_hook() || grain_.host().is_stopping()) {
            return std::nullopt;
        }
        if (retry) {
            grain_.runtime().log().write(
                LogLevel::warning,
                fmt::format("reminder '{}' of {} did not complete and will fire again in {} s",
                            retry->reminder.name.view(), grain_.text(),
                            retry->backoff.last().seconds()));
        }
        if (end.state == State::commit_unknown || (!retry && is_due(stored_))) {
            return min_reminder_time;
        }
        return time_until_first(stored_);
    }

    void on_leave() override { stored_ = {}; }

    // For a grain that stores nothing, the end of a turn takes the place of a write.
    void before_commit() override
    {
        if (grain_.type().persist == Persist::never &&
            (state().take_required_write() || reminders().is_empty())) {
            reminders().note_stored();
        }
    }

    // Neither the turn before a hook nor the turn after it overlaps with the hook's commit, so that
    // a failed commit is blamed on the right one.
    Step next_step(bool is_committing) override
    {
        if (!is_committing) {
            if (firing_ && firing_->is_complete) {
                firing_.reset(); // the commit of the hook is confirmed
            }
            std::erase_if(failures_, [&present = reminders()](auto const& entry) {
                return !present.contains(entry.second.reminder);
            });
        } else if (firing_) {
            return Step::wait;
        }
        startup_.poll(grain_);
        if (startup_.is_waiting() && grain_.parts.need(PartNeed::early_start)) {
            startup_.end();
        }
        if (!has_hook() || grain_.phase() != Phase::running || grain_.host().is_stopping() ||
            startup_.is_waiting()) {
            return Step::proceed;
        }
        if (std::optional<Reminder> due = next_to_fire(reminders()); due && grain_.is_in_use()) {
            return is_committing ? Step::wait : step_to_fire(*std::move(due));
        }
        if (!firing_) {
            attempt_ = {};
        }
        // While a hook runs, its reminder is still due and would wake the cell again and again.
        if (auto const first = firing_ ? std::nullopt : first_of(reminders())) {
            wake_at(first->first);
        } else {
            stop_timer();
        }
        return Step::proceed;
    }

    Behaviour begin_turn() override
    {
        JANUS_ASSERT(firing_.has_value());
        is_firing_forgotten_ = false;
        Reminder const& reminder = firing_->reminder;
        if (SimulationObserver* const sim_observer = grain_.runtime().sim_observer()) {
            sim_observer->reminds(grain_, reminder.due);
        }
        add_to_history(grain_.cell(), [&] {
            return fmt::format("takes the reminder \"{}\"", reminder.name.view());
        });
        grain_.runtime().get<GrainMetrics>().reminder_delay.observe(
            milliseconds(now() - reminder.due));
        return start_turn(grain_, {.cause = TurnCause::reminder,
                                   .code = hook_for(reminder),
                                   .record = [this](TurnResult) { complete(); },
                                   .attempt = &attempt_});
    }

    void add_to_commit(Commit& commit) override
    {
        if (commit.is_preview) {
            return;
        }
        if (commit.row && commit.row->erase) {
            reminders().note_erased();
        } else if (commit.row) {
            reminders().note_stored();
        }
    }

    bool needs(PartNeed what) const override
    {
        switch (what) {
        case PartNeed::to_stay_active:
            return attempt_.is_waiting() || (grain_.is_active() && startup_.is_waiting());
        case PartNeed::hooks:
            return has_hook() && is_due(reminders());
        case PartNeed::cell:
            return firing_ || !attempt_.is_empty() ||
                   (!known().is_empty() && (is_only_copy() || !failures_.empty() || !has_hook()));
        case PartNeed::to_back_off:
            return has_hook() ? is_backing_off() : is_due(known());
        default:
            return false;
        }
    }

private:
    struct Failure {
        Reminder reminder;
        // A transient failure is retried soon, and a permanent one costs one log entry per minute.
        RetryBackoff backoff{seconds(1), seconds(60)};
        std::int64_t until = 0; // the reminder does not fire earlier
    };
    struct Firing {
        Reminder reminder;
        bool is_complete = false;
    };

    GrainState& state() const { return grain_.incarnation().state(); }
    bool is_only_copy() const
    {
        return grain_.type().persist == Persist::never && !grain_.is_active();
    }
    bool has_hook() const { return grain_.type().has_reminder_hook; }
    RemindersField const* field() const
    {
        return grain_.is_active() ? state().hidden.find<RemindersField>() : nullptr;
    }
    Reminders const& known() const { return field() != nullptr ? field()->value : stored_; }
    bool is_due(Reminders const& any) const
    {
        return !any.is_empty() && *time_until_first(any) <= Duration();
    }
    bool is_backing_off() const
    {
        return std::ranges::any_of(
            failures_, [time = now()](auto const& entry) { return time < entry.second.until; });
    }
    bool is_quarantined(String const& name) const
    {
        return listed_state(grain_, WorkKind::reminder, name.view()) == LedgerEntry::quarantined;
    }

    // Returns the reminder that should fire before the next message, if there is one. Reminders
    // fire one at a time, and in rounds: one waiting message is handled between two rounds, so
    // that slow or failing hooks cannot starve the mailbox.
    std::optional<Reminder> next_to_fire(Reminders const& any)
    {
        auto const first = firing_ ? std::nullopt : first_of(any);
        if (!first) {
            return std::nullopt;
        }
        auto const& [time, reminder] = *first;
        if (time > round_time_) {
            if (std::exchange(round_has_fired_, false) && has_message(grain_.cell())) {
                return std::nullopt;
            }
            round_time_ = now();
        }
        if (time > round_time_ && !grain_.runtime().should_inject(bugs::reminds_early)) {
            return std::nullopt;
        }
        return reminder;
    }

    // Returns the reminder that may fire first, and when.
    std::optional<std::pair<std::int64_t, Reminder>> first_of(Reminders const& any) const
    {
        std::optional<std::pair<std::int64_t, Reminder>> first;
        for (ReminderList const* const list : any.lists()) {
            for (auto [time, position] : list->by_time()) {
                if (first && time >= first->first) {
                    break;
                }
                Reminder const& reminder = (*list)[position];
                if (auto const failed = failures_.find(reminder.name);
                    failed != failures_.end() && any.contains(failed->second.reminder)) {
                    time = std::max(time, failed->second.until);
                }
                if (!first || time < first->first) {
                    first.emplace(time, reminder);
                }
            }
        }
        return first;
    }

    // Returns the time until the first of `any` may fire, which is negative if it is late.
    std::optional<Duration> time_until_first(Reminders const& any) const
    {
        auto const first = first_of(any);
        if (!first) {
            return std::nullopt;
        }
        return milliseconds(
            std::min(milliseconds_until(grain_.cell(), first->first), max_timer_delay.millis()));
    }

    // Timers use the monotonic clock and reminders the wall clock, so a timer that has fired may
    // have to be armed again.
    void wake_at(std::int64_t time)
    {
        if (std::exchange(wake_time_, time) == time &&
            !timer_.fired.load(std::memory_order_acquire)) {
            return;
        }
        disarm(timer_);
        std::int64_t const left = std::clamp<std::int64_t>(milliseconds_until(grain_.cell(), time),
                                                           1, max_timer_delay.millis());
        timer_.start(grain_.cell(), milliseconds(now_milliseconds(grain_.cell()) + left),
                     ResumeTimer::Purpose::due_work_in_cell);
    }

    void stop_timer()
    {
        wake_time_.reset();
        disarm(timer_);
    }

    // Keeps the reminders of this name from firing for a while.
    void hold(Reminder const& reminder)
    {
        Failure& failure = failures_[reminder.name];
        failure.reminder = reminder;
        failure.until = now() + quarantined_reminder_pause.millis();
    }

    // The whole hook counts as quarantined once two reminders are. A hook that commits a successor
    // with a new name before it ends its process would otherwise produce culprits faster than they
    // are quarantined.
    bool is_hook_quarantined() const
    {
        auto const is_still_listed = [this](String const& name) { return is_quarantined(name); };
        return std::ranges::count_if(quarantined_, is_still_listed) >= 2;
    }

    void hold_quarantined(Reminder const& reminder)
    {
        if (std::ranges::count(quarantined_, reminder.name) == 0) {
            quarantined_.push_back(reminder.name);
        }
        hold(reminder);
    }

    // The quarantine goes by the name, because `on_activate` may set the reminder again.
    Step step_to_fire(Reminder due)
    {
        if (std::exchange(attempted_name_, due.name) != due.name) {
            attempt_ = {};
        }
        if (attempt_.is_empty() && is_hook_quarantined()) {
            hold(due);
            return Step::yield;
        }
        TurnWork const work{TurnCause::reminder, due.name.view(),
                            Timestamp::from_milliseconds(due.due)};
        auto const describe = [&] { return fmt::format("the reminder '{}' of", work.name); };
        switch (ask_quarantine(grain_, attempt_, work, describe)) {
        case AttemptVerdict::recording:
            return Step::wait;
        case AttemptVerdict::queued:
            return Step::proceed;
        case AttemptVerdict::quarantined:
            attempt_ = {};
            hold_quarantined(due);
            return Step::yield;
        case AttemptVerdict::run:
        case AttemptVerdict::skip:
            break;
        }
        if (has_yet_to_run(grain_.cell())) {
            // This step is repeated once the grain is at its receive.
            grain_.cell().messages_left.store(1, std::memory_order_relaxed);
        } else {
            // A failed commit could not be blamed on one of two reminders.
            JANUS_DEBUG_ASSERT(!firing_);
            firing_ = Firing{std::move(due)};
            round_has_fired_ = true;
        }
        return Step::begin_turn;
    }

    Task<> hook_for(Reminder const& reminder)
    {
        // Without its zone the reminder could not be advanced, and the hook would run again and
        // again.
        if (reminder.rule) {
            auto const schedule =
                Schedule::parse(reminder.rule->cron.view(), reminder.rule->zone.view());
            if (schedule.is_error()) {
                return fail_to_fire(reminder.name, schedule.error());
            }
        }
        if (attempt_.verdict() == AttemptVerdict::skip) {
            return {};
        }
        Timestamp const scheduled_at =
            Timestamp::from_milliseconds(reminder.due) - microseconds(reminder.rounding_micros);
        return state().object->on_reminder(reminder.name, scheduled_at);
    }

    // Removes or advances the reminder whose hook has just returned.
    void complete()
    {
        JANUS_ASSERT(firing_.has_value());
        if (!is_firing_forgotten_ && reminders().complete(firing_->reminder, now())) {
            state().require_write();
        }
        firing_->is_complete = true;
    }

    GrainActivation& grain_;
    // The reminders that the next activation is expected to start with. It is empty while the
    // grain has a restored state.
    Reminders stored_;
    ResumeTimer timer_;
    std::optional<std::int64_t> wake_time_;
    std::optional<Firing> firing_; // is set until the commit of the hook is confirmed
    std::int64_t round_time_ = 0;  // the current round fires what was due at this time
    bool round_has_fired_ = false;
    std::map<String, Failure> failures_; // by name, until the reminder has completed or is gone
    StartupWait startup_;
    Attempt attempt_;
    String attempted_name_;
    bool is_firing_forgotten_ = false; // so an equal reminder is a new one
    std::vector<String> quarantined_;  // an operator may have released some of them
};

RemindersPart& own_reminders()
{
    GrainActivation& grain = own_activation();
    return grain.parts.ensure<RemindersPart>(grain);
}

class RemindersKind final : public PartKind {
public:
    GrainPart& ensure(GrainActivation& grain) const override
    {
        return grain.parts.ensure<RemindersPart>(grain);
    }
    void read_fields(StateReader& reader, GrainState& state) const override
    {
        Reminders found;
        found.read(reader);
        if (!found.is_empty() || state.hidden.find<RemindersField>() != nullptr) {
            state.ensure_field<RemindersField>().value = std::move(found);
        }
    }
    bool is_needed_for(GrainState const& state, StoreRow const&) const override
    {
        return state.hidden.find<RemindersField>() != nullptr;
    }
    void resume_pending_work(GrainActivation& grain) const override
    {
        GrainState& state = grain.incarnation().state();
        if (state.hidden.find<RemindersField>() == nullptr) {
            StateReader reader(std::string_view(state.row.contents.rewind()), Unknown::skip);
            read_fields(reader, state);
        }
        grain.parts.ensure<RemindersPart>(grain).reminders().note_stored();
    }
    bool has_work_in(GrainType const& type, GrainState const& state) const override
    {
        return type.has_reminder_hook && state.hidden.find<RemindersField>() != nullptr;
    }
    ScanNeed scan_need(GrainType const& type) const override
    {
        return type.has_reminder_hook ? ScanNeed::recovery : ScanNeed::none;
    }
};

} // namespace

void write_unstored_reminders(GrainActivation const& grain, StateWriter& writer)
{
    auto const* const part = grain.parts.find<RemindersPart>();
    if (part != nullptr && grain.type().persist == Persist::never) {
        part->kept_while_inactive().write(writer);
    }
}

PartKind const& reminders_kind()
{
    static constexpr RemindersKind kind{};
    return kind;
}

} // namespace janus::detail

namespace janus {

void grain_remind(String const& name, Duration after, Option<Duration> every)
{
    std::int64_t const delay =
        detail::millis_rounded_up(Timestamp() + std::max(after, detail::min_reminder_time));
    detail::own_reminders().set_after(name, delay, detail::period_of(every));
}

void grain_remind(String const& name, Timestamp at, Option<Duration> every)
{
    Timestamp const time = std::clamp(at, detail::min_due_time, detail::max_due_time);
    detail::Reminder first{name, detail::millis_rounded_up(time), detail::period_of(every)};
    first.rounding_micros = (Timestamp::from_milliseconds(first.due) - time).micros();
    detail::own_reminders().set_at(first);
}

void grain_remind_cron(String const& name, String const& cron, String const& zone,
                       std::source_location where)
{
    auto& part = detail::own_reminders();
    if (part.reminders().has_rule(name, {cron, zone})) {
        auto const latest = detail::next_cron_reminder(
            name, {cron, zone}, part.start_of_schedule() + detail::max_clock_difference.millis());
        if (latest.is_error() || !part.is_due_after(name, latest->due)) {
            return;
        }
    }
    auto const reminder = detail::next_cron_reminder(name, {cron, zone}, part.start_of_schedule());
    if (reminder.is_error()) {
        panic("",
              fmt::format("reminder '{}' cannot be set: {}", name.view(),
                          reminder.error().message().view()),
              where);
    }
    part.set(*reminder);
}

void grain_forget(String const& name)
{
    detail::own_reminders().forget(name);
}

} // namespace janus
