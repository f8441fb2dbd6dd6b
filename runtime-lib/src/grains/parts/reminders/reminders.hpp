#pragma once
// The reminders of one grain. They are hidden fields of its state, so they are stored and rolled
// back together with the other fields. Times are milliseconds since 1970.

#include <cstdint>
#include <optional>
#include <tuple>

#include <janus/hash_map.hpp>
#include <janus/list.hpp>
#include <janus/result.hpp>
#include <janus/string.hpp>
#include <janus/values/decode_error.hpp>

namespace janus {

class StateReader;
class StateWriter;

namespace detail {

class StateParts;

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
    std::int64_t local_seconds = 0; // with a rule, the local time that `due` stands for
};

/// Returns the reminder for the rule's first occurrence after `time`. Fails if the rule is invalid.
Result<Reminder, DecodeError> next_cron_reminder(String const& name, CronRule const& rule,
                                                 std::int64_t time);

class Reminders {
public:
    bool is_empty() const { return timed_.is_empty() && scheduled_.is_empty(); }
    /// Returns when the first reminder is due, or 0 if there is none.
    std::int64_t earliest() const;
    /// Returns whether a reminder has the same name and due time.
    bool contains(Reminder const& reminder) const;
    bool has_rule(String const& name, CronRule const& rule) const;
    /// Returns whether `set_after` has made a recurring reminder with these values.
    bool has_interval(String const& name, std::int64_t delay, std::int64_t period) const;
    /// Returns whether the reminder is set, or has become one that is set by firing until `now`.
    bool has_series(Reminder const& first, std::int64_t now) const;
    template <class Visit> void for_each(Visit visit) const
    {
        for (auto const& [name, due, period] : timed_) {
            visit(Reminder{name, due, period});
        }
        for (auto const& [name, due, cron, zone, local_seconds] : scheduled_) {
            visit(Reminder{name, due, 0, CronRule{cron, zone}, local_seconds});
        }
    }

    /// Replaces the reminder of the same name. If that one is already due at `now`, it stays for
    /// one last firing, because it may be the very reason why the grain is running.
    void set(Reminder const& reminder, std::int64_t now);
    /// Does the same for a reminder whose due time is a delay from `now`.
    void set_after(Reminder const& reminder, std::int64_t now);
    /// Returns whether there was a reminder of that name.
    bool forget(String const& name);
    /// Removes a reminder whose hook has completed, or moves a recurring one to its first time
    /// after `now`. Returns false if the hook has already removed it. Panics, and changes nothing,
    /// if the reminder's time zone is missing.
    bool complete(Reminder const& fired, std::int64_t now);
    /// Computes the due time of each cron reminder from its local time, because the zone's rules
    /// may have changed since the reminder was stored. Returns whether a due time has changed.
    bool apply_current_zone_rules();

    // -- The hidden fields

    void write(StateWriter& writer) const;
    void show(StateParts& parts) const;
    void read(StateReader& reader);

private:
    void add(Reminder const& reminder);

    // The field `@reminders` has the name, due time and period of each reminder without a rule.
    List<std::tuple<String, std::int64_t, std::int64_t>> timed_;
    // The field `@schedules` has the name, due time, expression, zone and local time of the others.
    List<std::tuple<String, std::int64_t, String, String, std::int64_t>> scheduled_;
    // The field `@delays` has the first delay of each recurring reminder, unless that is its
    // period.
    // It is 0 for a reminder that starts at a given time.
    HashMap<String, std::int64_t> delays_;
};

} // namespace detail

} // namespace janus
