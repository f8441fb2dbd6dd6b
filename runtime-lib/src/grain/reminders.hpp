#pragma once
// The reminders of one grain. They are a hidden field of its state, so they are stored and rolled
// back together with the other fields.

#include <cstdint>
#include <tuple>

#include <janus/detail/codec/codec_format.hpp>
#include <janus/list.hpp>
#include <janus/string.hpp>

namespace janus::detail {

struct Reminder {
    String name;
    std::int64_t due = 0;    // milliseconds since 1970
    std::int64_t period = 0; // milliseconds, or 0 if the reminder fires only once
};

class Reminders {
public:
    /// The tag of the hidden field. No field of a grain can have this name.
    static constexpr std::uint32_t tag = field_tag("@reminders");

    bool is_empty() const { return stored.is_empty(); }
    /// Returns when the first reminder is due, or 0 if there is none.
    std::int64_t earliest() const;
    bool contains(Reminder const& reminder) const;
    template <class Visit> void for_each(Visit visit) const
    {
        for (auto const& [name, due, period] : stored) {
            visit(Reminder{name, due, period});
        }
    }

    /// Replaces the reminder of the same name. If that one is already due at `now`, it stays for
    /// one last firing, because it may be the very reason why the grain is running.
    void set(Reminder const& reminder, std::int64_t now);
    /// Returns whether there was a reminder of that name.
    bool forget(String const& name);
    /// Removes a reminder whose hook has completed, or moves a periodic one to its first period
    /// after `now`. Returns false if the hook has already removed it.
    bool complete(Reminder const& fired, std::int64_t now);

    /// The form in which the store has them: name, due time and period.
    List<std::tuple<String, std::int64_t, std::int64_t>> stored;
};

} // namespace janus::detail
