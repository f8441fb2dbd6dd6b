#pragma once
// The reminders of one grain. They are hidden fields of its state, so they are stored and rolled
// back together with the other fields. Times are milliseconds since 1970.

#include <array>
#include <cstdint>
#include <map>
#include <optional>
#include <set>
#include <utility>
#include <vector>

#include <janus/detail/codec/newer_fields.hpp>
#include <janus/detail/codec/state_parts.hpp>
#include <janus/hash_map.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/errors/decode_error.hpp>

namespace janus {
class StateReader;
}

namespace janus::detail {

/// A cron expression, and the time zone in which it is evaluated.
struct CronRule {
    String cron;
    String zone;

    friend bool operator==(CronRule const&, CronRule const&) = default;
};

/// The next occurrence of one reminder. It recurs if it has a period or a rule.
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

/// ReminderList is one stored list of reminders, with indexes by name and by due time. A change and
/// its commit take logarithmic time. It is not thread-safe.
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

    /// Appends a reminder, which may change the positions of the others.
    void add(Reminder reminder);
    /// Replaces the reminder at `position`, or removes it if `reminder` is empty.
    void replace(Position position, std::optional<Reminder> reminder);

    /// Writes the list as the field `tag`.
    void write(StateWriter& writer, std::uint32_t tag) const;
    /// Returns the list as a part of a state, of which a commit writes only the changed elements.
    StatePart as_part() const;

private:
    void close_gaps();

    // A removal leaves a gap, because the position is the element's number in the change log.
    std::vector<std::optional<Reminder>> slots_;
    std::set<std::pair<std::int64_t, Position>> by_time_;
    std::set<std::pair<String, Position>> by_name_;
    Journal journal_;
};

/// Returns the reminder for the rule's first occurrence after `time`. Fails if the rule is invalid.
Result<Reminder, DecodeError> next_cron_reminder(String const& name, CronRule const& rule,
                                                 std::int64_t time);

/// Holds all reminders of a grain, and remembers which of them the store has.
class Reminders {
public:
    bool is_empty() const { return timed_.is_empty() && scheduled_.is_empty(); }
    /// Returns when the first reminder is due, or 0 if there is none.
    std::int64_t earliest() const;
    /// Returns whether a reminder has the same name and due time.
    bool contains(Reminder const& reminder) const;
    /// Returns the reminders with this name. The present one is last, because `set` may leave an
    /// overdue one before it.
    std::vector<Reminder> find(String const& name) const;
    /// Returns whether a reminder of this name has this rule.
    bool has_rule(String const& name, CronRule const& rule) const;
    /// Returns whether `set_after` has made a recurring reminder with these values.
    bool has_interval(String const& name, std::int64_t delay, std::int64_t period) const;
    /// Returns whether `first` is set, either as it is or as a later occurrence that it has reached
    /// by `now`.
    bool has_series(Reminder const& first, std::int64_t now) const;
    template <class Visit> void for_each(Visit visit) const
    {
        timed_.for_each(visit);
        scheduled_.for_each(visit);
    }
    std::array<ReminderList const*, 2> lists() const { return {&timed_, &scheduled_}; }

    /// Replaces the reminder of the same name. If that one is already due at `now`, it stays for
    /// one last firing, because it may be the very reason why the grain is running.
    void set(Reminder const& reminder, std::int64_t now);
    /// Works like `set` for a reminder whose due time is a delay from `now`.
    void set_after(Reminder const& reminder, std::int64_t now);
    /// Removes the reminders with this name, and returns whether there were any.
    bool forget(String const& name);
    /// Removes a reminder whose hook has completed, or moves a recurring one to its first time
    /// after `now`. Returns false if the hook has already removed it. Panics, and changes nothing,
    /// if the reminder's time zone is missing.
    bool complete(Reminder const& fired, std::int64_t now);
    /// Computes the due time of each cron reminder from its local time, because the zone's rules
    /// may have changed since the reminder was stored. Returns whether a due time has changed.
    bool apply_current_zone_rules();
    void clear();

    // -- What the next activation will find

    /// Reports that the present reminders are stored.
    void note_stored() { stored_of_changed_.emplace(); }
    /// Reports that no reminder is stored, as is assumed at first.
    void note_erased() { stored_of_changed_.reset(); }
    /// Returns the reminders as of the last of these reports. It takes linear time.
    Reminders last_stored() const;

    // -- The hidden fields

    void write(StateWriter& writer) const;
    void show(StateParts& parts) const;
    /// Replaces all reminders.
    void read(StateReader& reader);

private:
    // All that the hidden fields hold for one name.
    struct Named {
        std::vector<Reminder> reminders;
        Option<std::int64_t> delay;
    };

    void add(Reminder const& reminder);
    void before_change(String const& name);

    ReminderList timed_;     // the field `@reminders`
    ReminderList scheduled_; // the field `@schedules`
    // The field `@delays` has the first delay of each recurring reminder, unless that is its
    // period. The delay is 0 for a reminder that starts at a given time.
    HashMap<String, std::int64_t> delays_;
    // Holds what is stored for each name that has changed since `note_stored`.
    std::optional<std::map<String, Named>> stored_of_changed_;
};

} // namespace janus::detail
