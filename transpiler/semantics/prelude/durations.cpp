#include "semantics/prelude/prelude.hpp"

namespace janus::semantics {

// Declares the constructors of durations: `2.seconds` calls `Duration.seconds`. Programs cannot
// name the `duration` functions, which implement operators; see
// check/expressions/time_arithmetic.cpp.
std::string_view prelude_durations()
{
    return R"JANUS(
extern func Duration.micros(count: i64) -> Duration = "janus::microseconds"
extern func Duration.millis(count: i64) -> Duration = "janus::milliseconds"
extern func Duration.seconds(count: i64) -> Duration = "janus::seconds"
extern func Duration.minutes(count: i64) -> Duration = "janus::minutes"
extern func Duration.hours(count: i64) -> Duration = "janus::hours"
extern func Duration.days(count: i64) -> Duration = "janus::days"
extern func duration.scale(factor: i64, time: Duration) -> Duration = "janus::multiply"
extern func duration.scale(factor: f64, time: Duration) -> Duration = "janus::multiply"
extern func duration.ratio(time: Duration, unit: Duration) -> i64 = "janus::divide"
extern func duration.negate(time: Duration) -> Duration = "janus::negate"
extern func duration.after(time: Duration, start: Timestamp) -> Timestamp = "janus::add"
)JANUS";
}

} // namespace janus::semantics
