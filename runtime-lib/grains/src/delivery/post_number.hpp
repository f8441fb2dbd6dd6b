#pragma once
// PostNumber is logical time. It has a type of its own, so that it cannot be mixed with wall time,
// which is a Timestamp, or with monotonic time. Only the two conversions below relate it to the
// wall clock.

#include <cstdint>

#include <janus/values/time_values.hpp>

namespace janus::detail {

/// A value of the sender's logical clock, which identifies a post among those of its sender.
enum class PostNumber : std::int64_t { none = 0, max = INT64_MAX };

/// Returns the number as people see it.
constexpr std::int64_t digits_of(PostNumber number)
{
    return static_cast<std::int64_t>(number);
}

/// Returns the following number, or `max` if there is none.
constexpr PostNumber successor_of(PostNumber number)
{
    return number == PostNumber::max ? number : PostNumber{digits_of(number) + 1};
}

/// Returns the lowest number that a post can get at this wall time.
constexpr PostNumber lowest_number_at(Timestamp time)
{
    return PostNumber{time.micros()};
}

/// Returns the wall time after which every new post has a higher number. A logical clock can run
/// ahead of the wall clock, so this is not the time at which the post was made.
constexpr Timestamp time_that_passes(PostNumber number)
{
    return Timestamp::from_microseconds(digits_of(number));
}

} // namespace janus::detail
