#include "parts/reminders/reminder_list.hpp"
#include <janus/codec.hpp>
#include <janus/list.hpp>

#include <algorithm>

namespace janus::detail {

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
    List<Reminder> elements;
    for_each([&](Reminder const& reminder) { elements.push(reminder); });
    writer.write_field(tag, elements);
}

bool ReminderList::write_element(StateWriter& writer, Position position) const
{
    std::optional<Reminder> const& slot = slots_[position];
    if (slot) {
        writer.write_element(*slot);
    }
    return slot.has_value();
}

// A snapshot omits an empty list, so a change could not add an element to it.
std::uint64_t ReminderList::begin_journal(bool renumber)
{
    if (renumber) {
        close_gaps();
    }
    return slots_.empty() ? 0 : journal_.begin(by_time_.size());
}

StateParts::Part ReminderList::as_part() const
{
    StateParts::Part part{const_cast<ReminderList*>(this), nullptr};
    part.write = [](StateWriter& writer, std::uint32_t tag, void const* list) {
        reminder_list_at(list).write(writer, tag);
    };
    part.journal = [](void const* list) { return &reminder_list_at(list).journal_; };
    part.write_element = [](StateWriter& writer, void const* list, std::int64_t offset) {
        return reminder_list_at(list).write_element(writer, static_cast<Position>(offset));
    };
    part.begin_journal = [](void* list, bool renumber) {
        return static_cast<ReminderList*>(list)->begin_journal(renumber);
    };
    part.offsets = [](void const* list) {
        std::vector<std::int64_t> offsets;
        for (auto const& [due, position] : reminder_list_at(list).by_time_) {
            offsets.push_back(static_cast<std::int64_t>(position));
        }
        std::ranges::sort(offsets);
        return offsets;
    };
    return part;
}

} // namespace janus::detail
