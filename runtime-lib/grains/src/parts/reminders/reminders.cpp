// ReminderList indexes one stored list and records its changes. Reminders keeps two such lists, one
// for fixed times and periods and one for cron rules.

#include "parts/reminders/reminders.hpp"

#include <algorithm>

#include <janus/codec.hpp>
#include <janus/detail/codec/old_state.hpp>
#include <janus/list.hpp>

#include "calendar/schedule.hpp"
#include "commit/grain_state.hpp"
#include "values/assertion.hpp"

namespace janus::detail {

// -- one list

namespace {

ReminderList const& reminder_list_at(void const* place)
{
    return *static_cast<ReminderList const*>(place);
}

} // namespace

std::vector<ReminderList::Position> ReminderList::find(String const& name) const
{
    std::vector<Position> found;
    for (auto entry = by_name_.lower_bound({name, 0});
         entry != by_name_.end() && entry->first == name; ++entry) {
        found.push_back(entry->second);
    }
    return found;
}

void ReminderList::add(Reminder reminder)
{
    if (slots_.size() > 2 * by_time_.size()) {
        close_gaps();
    }
    slots_.emplace_back();
    replace(slots_.size() - 1, std::move(reminder));
}

void ReminderList::replace(Position position, std::optional<Reminder> reminder)
{
    std::optional<Reminder>& slot = slots_[position];
    if (slot) {
        by_time_.erase({slot->due, position});
        by_name_.erase({slot->name, position});
    }
    slot = std::move(reminder);
    if (slot) {
        by_time_.emplace(slot->due, position);
        by_name_.emplace(slot->name, position);
    }
    journal_.note(position);
}

// The positions change, so the next commit writes the whole list.
void ReminderList::close_gaps()
{
    journal_.close();
    if (slots_.size() != by_time_.size()) {
        ReminderList const former = std::exchange(*this, ReminderList());
        former.for_each([this](Reminder const& reminder) { add(reminder); });
    }
}

void ReminderList::write(StateWriter& writer, std::uint32_t tag) const
{
    writer.write_keyed(tag, this, *as_part().type);
}

// An undo decodes all reminders again, so nothing is spliced.
StatePart ReminderList::as_part() const
{
    static constexpr JournalAccess access{
        .journal = [](void const* list) { return &reminder_list_at(list).journal_; },
        .begin =
            [](void* place, bool renumber, Journal::Number front) {
                auto& list = *static_cast<ReminderList*>(place);
                if (renumber) {
                    list.close_gaps();
                }
                return list.journal_.begin(list.by_time_.size(), front);
            },
        .element = [](void* list, std::int64_t offset, bool) -> void* {
            auto& slot = static_cast<ReminderList*>(list)->slots_[static_cast<Position>(offset)];
            return slot ? &*slot : nullptr;
        },
        .try_splice = nullptr,
        .list_offsets =
            [](void const* list, std::vector<std::int64_t>& offsets) {
                for (auto const& [due, position] : reminder_list_at(list).by_time_) {
                    offsets.push_back(static_cast<std::int64_t>(position));
                }
                std::ranges::sort(offsets);
            }};
    static constexpr WireType type{
        .form = WireForm::sequence,
        .show =
            [](void const* list, PartVisitor& visitor) {
                reminder_list_at(list).for_each([&](Reminder const& reminder) {
                    visitor.element(const_cast<Reminder*>(&reminder), wire_type<Reminder>);
                });
            },
        .count = [](void const* list) { return reminder_list_at(list).by_time_.size(); },
        .element = &wire_type<Reminder>,
        .journal = &access};
    return {const_cast<ReminderList*>(this), &type};
}

// -- all reminders of a grain

namespace {

// No field of a grain can have these names.
constexpr std::uint32_t timed_tag = field_tag("@reminders");
constexpr std::uint32_t scheduled_tag = field_tag("@schedules");
constexpr std::uint32_t delays_tag = field_tag("@delays");

// An element of `@schedules`. It begins with an empty rule, so that the rule's fields are read.
struct ScheduledReminder : Reminder {
    ScheduledReminder() { rule.emplace(); }
};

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

// Returns nothing for a reminder that does not recur.
std::optional<Reminder> next_occurrence(Reminder const& fired, std::int64_t now)
{
    std::int64_t const time = std::max(now, fired.due); // the wall clock may have gone back
    if (fired.rule) {
        Reminder next = next_cron_reminder(fired.name, *fired.rule, time).unwrap();
        next.newer = fired.newer;
        return next;
    }
    if (fired.period <= 0) {
        return std::nullopt;
    }
    std::int64_t const missed = (time - fired.due) / fired.period;
    Reminder next = fired;
    next.due += (missed + 1) * fired.period;
    return next;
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
    for (ReminderList const* const list : lists()) {
        first = earliest_due_time(first, list->is_empty() ? 0 : list->by_time().begin()->first);
    }
    return first;
}

std::vector<Reminder> Reminders::find(String const& name) const
{
    std::vector<Reminder> found;
    for (ReminderList const* const list : lists()) {
        for (ReminderList::Position const position : list->find(name)) {
            found.push_back((*list)[position]);
        }
    }
    return found;
}

bool Reminders::contains(Reminder const& reminder) const
{
    return std::ranges::any_of(find(reminder.name),
                               [&](Reminder const& each) { return each.has_time_of(reminder); });
}

bool Reminders::has_rule(String const& name, CronRule const& rule) const
{
    return std::ranges::any_of(find(name), [&](Reminder const& each) { return each.rule == rule; });
}

bool Reminders::has_interval(String const& name, std::int64_t delay, std::int64_t period) const
{
    return period > 0 && delays_.get(name).unwrap_or(period) == delay &&
           std::ranges::count(find(name), period, &Reminder::period) != 0;
}

bool Reminders::has_series(Reminder const& first, std::int64_t now) const
{
    std::vector<Reminder> const found = find(first.name);
    if (found.empty()) {
        return false;
    }
    Reminder const& last = found.back();
    bool const has_advanced = last.period > 0 && last.due > first.due &&
                              last.due - last.period <= now &&
                              (last.due - first.due) % last.period == 0;
    return !last.rule && last.period == first.period &&
           last.rounding_micros == first.rounding_micros && (last.due == first.due || has_advanced);
}

void Reminders::before_change(String const& name)
{
    if (stored_of_changed_ && !stored_of_changed_->contains(name)) {
        stored_of_changed_->emplace(name, Named{find(name), std::as_const(delays_).get(name)});
    }
}

Reminders Reminders::last_stored() const
{
    if (!stored_of_changed_) {
        return {};
    }
    Reminders stored = *this;
    stored.note_erased();
    for (auto const& [name, named] : *stored_of_changed_) {
        stored.forget(name);
        for (Reminder const& reminder : named.reminders) {
            stored.add(reminder);
        }
        if (named.delay.is_some()) {
            stored.delays_.set(name, *named.delay);
        }
    }
    return stored;
}

void Reminders::add(Reminder const& reminder)
{
    before_change(reminder.name);
    (reminder.rule ? scheduled_ : timed_).add(reminder);
}

void Reminders::set(Reminder const& reminder, std::int64_t now)
{
    // Only the earliest firing is kept. Otherwise a hook that sets its reminder and then fails
    // would leave one more behind at each attempt.
    Reminder overdue{reminder.name, INT64_MAX};
    for (Reminder const& each : find(reminder.name)) {
        if (each.due < overdue.due) {
            overdue.due = each.due;
            overdue.rounding_micros = each.rounding_micros;
        }
    }
    forget(reminder.name);
    if (overdue.due <= now) {
        add(overdue);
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
    before_change(name);
    delays_.remove(name);
    bool is_found = false;
    for (ReminderList* const list : {&timed_, &scheduled_}) {
        for (ReminderList::Position const position : list->find(name)) {
            list->replace(position, std::nullopt);
            is_found = true;
        }
    }
    if (stored_of_changed_ && stored_of_changed_->at(name).reminders.empty()) {
        stored_of_changed_->erase(name); // such names would pile up while nothing is written
    }
    return is_found;
}

// The list with rules comes first, because only its reminder can fail to advance.
bool Reminders::complete(Reminder const& fired, std::int64_t now)
{
    if (!contains(fired)) {
        return false;
    }
    before_change(fired.name);
    for (ReminderList* const list : {&scheduled_, &timed_}) {
        for (ReminderList::Position const position : list->find(fired.name)) {
            if (Reminder const& each = (*list)[position]; each.has_time_of(fired)) {
                auto next = next_occurrence(each, now);
                JANUS_DEBUG_ASSERT(!next || next->due > fired.due); // An occurrence fires once.
                list->replace(position, std::move(next));
            }
        }
    }
    if (find(fired.name).empty()) {
        forget(fired.name);
    }
    return true;
}

bool Reminders::apply_current_zone_rules()
{
    bool has_changed = false;
    for (auto const& [due, position] : std::set(scheduled_.by_time())) {
        Reminder reminder = scheduled_[position];
        reminder.due = current_due_time(reminder);
        if (reminder.due != due) {
            before_change(reminder.name);
            scheduled_.replace(position, std::move(reminder));
            has_changed = true;
        }
    }
    return has_changed;
}

void Reminders::clear()
{
    for_each([this](Reminder const& each) { before_change(each.name); });
    Reminders empty;
    empty.stored_of_changed_ = std::move(stored_of_changed_);
    *this = std::move(empty);
}

void Reminders::write(StateWriter& writer) const
{
    if (!timed_.is_empty()) {
        timed_.write(writer, timed_tag);
    }
    if (!scheduled_.is_empty()) {
        scheduled_.write(writer, scheduled_tag);
    }
    if (!delays_.is_empty()) {
        writer.write_field(delays_tag, delays_);
    }
}

void Reminders::show(StateParts& parts) const
{
    parts.visit(timed_tag, timed_.as_part(), "");
    parts.visit(scheduled_tag, scheduled_.as_part(), "");
    parts.show(delays_tag, delays_);
}

void Reminders::read(StateReader& reader)
{
    if (!is_empty()) {
        clear();
    }
    List<Reminder> timed;
    reader.read_hidden_field(timed_tag, timed);
    for (Reminder const& reminder : std::as_const(timed)) {
        add(reminder);
    }
    List<ScheduledReminder> scheduled;
    reader.read_hidden_field(scheduled_tag, scheduled);
    for (Reminder const& reminder : std::as_const(scheduled)) {
        add(reminder);
    }
    reader.read_hidden_field(delays_tag, delays_);
}

} // namespace janus::detail
