#pragma once
// CronExpression is a set of local times, written in the five fields of crontab(5). It knows
// nothing of time zones. Any thread may use it.

#include <bitset>
#include <chrono>
#include <string_view>

#include <janus/result.hpp>
#include <janus/values/decode_error.hpp>

#include "calendar/local_time.hpp"

namespace janus::detail {

class CronExpression {
public:
    /// Fails if the text is invalid or can never match. The transpiler checks literals by the same
    /// rules, and tests/tools/driver/schedules.sh checks that the two agree.
    static Result<CronExpression, DecodeError> parse(std::string_view text);

    /// Returns the first matching minute that is later than `time`.
    LocalTime next_after(LocalTime time) const;
    bool matches_every_hour() const { return hours_.count() == 24; }

    /// The values that one field allows.
    using Values = std::bitset<60>;

private:
    bool matches(std::chrono::local_days day) const;
    bool has_possible_date() const;

    Values minutes_;
    Values hours_;
    Values days_;
    Values months_;
    Values weekdays_; // Sunday is 0
    // True if neither of the two fields for days begins with `*`. One match is then enough.
    bool needs_only_one_day_field_ = false;
};

} // namespace janus::detail
