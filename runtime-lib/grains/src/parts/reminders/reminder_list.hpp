#pragma once
// ReminderList is one stored list of reminders, with indexes by name and by due time. A change and
// its commit take logarithmic time. It is not thread-safe.

#include <cstdint>
#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/string.hpp>
#include <optional>
#include <set>
#include <utility>
#include <vector>

namespace janus::detail {

struct CronRule {
    String cron;
    String zone;

    friend bool operator==(CronRule const&, CronRule const&) = default;
};

struct Reminder {
    String name;
    std::int64_t due = 0;
    std::int64_t period = 0; // milliseconds, or 0 if the reminder has no fixed period
    std::optional<CronRule> rule = {};
    std::int64_t local_seconds = 0;   // with a rule, the local time that `due` stands for
    std::int64_t rounding_micros = 0; // by which `due` is later than the time that was given
    NewerFields newer = {};

    bool has_time_of(Reminder const& other) const
    {
        return due == other.due && rounding_micros == other.rounding_micros;
    }
    template <class Archive> void serialize(Archive& archive, unsigned)
    {
        archive& stored_field("name", name, "#1");
        archive& stored_field("due", due, "#2");
        if (rule) {
            archive& stored_field("cron", rule->cron, "#3");
            archive& stored_field("zone", rule->zone, "#4");
            archive& stored_field("local_seconds", local_seconds, "#5");
        } else {
            archive& stored_field("period", period, "#3");
            archive& stored_field("rounding_micros", rounding_micros, "#6");
        }
        newer.serialize_with(archive);
    }
};

class ReminderList {
public:
    /// Identifies a reminder until the next `add` or commit. Later reminders have higher positions.
    using Position = std::size_t;

    bool is_empty() const { return by_time_.empty(); }
    Reminder const& operator[](Position position) const { return *slots_[position]; }
    /// Returns the positions of the reminders with this name, in ascending order.
    std::vector<Position> find(String const& name) const;
    /// Returns the due time and the position of each reminder.
    std::set<std::pair<std::int64_t, Position>> const& by_time() const { return by_time_; }
    template <class Visit> void for_each(Visit visit) const
    {
        for (std::optional<Reminder> const& slot : slots_) {
            if (slot) {
                visit(*slot);
            }
        }
    }

    void add(Reminder reminder);
    /// Replaces the reminder at `position`, or removes it if `reminder` is empty.
    void replace(Position position, std::optional<Reminder> reminder);

    void write(StateWriter& writer, std::uint32_t tag) const;
    /// Returns the list as a part of a state, of which a commit writes only the changed elements.
    StateParts::Part as_part() const;

private:
    void close_gaps();
    bool write_element(StateWriter& writer, Position position) const;
    std::uint64_t begin_journal(bool renumber);

    // A removal leaves a gap, because the position is the element's number in the change log.
    std::vector<std::optional<Reminder>> slots_;
    std::set<std::pair<std::int64_t, Position>> by_time_;
    std::set<std::pair<String, Position>> by_name_;
    Journal journal_;
};

} // namespace janus::detail
