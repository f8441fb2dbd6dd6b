#include "message/mailbox/delay_predictor.hpp"

#include <algorithm>

#include "values/assertion.hpp"

namespace janus::detail {

namespace {

// Times are limited to this, so that multiplying them cannot overflow.
constexpr Duration max_predicted_time = days(1);

} // namespace

Duration time_left(ReplySlot const& request, Duration now) noexcept
{
    return milliseconds(
        std::clamp<std::int64_t>(request.deadline - now.millis(), 0, max_predicted_time.millis()));
}

void DelayPredictor::begin_round(Duration now) noexcept
{
    if (now - last_round_ended_ > memory) {
        on_drained(now);
    }
    round_began_ = now;
}

void DelayPredictor::on_drained(Duration now) noexcept
{
    if (!has_refused_within(memory_after_refusal, now)) {
        recent_round_time_ = {};
        recent_nanoseconds_ = recent_items_ = 0;
    }
}

// One short round does not erase the history, because cheap and expensive batches may alternate.
void DelayPredictor::end_round(std::uint64_t items, Duration now) noexcept
{
    JANUS_ASSERT(is_in_round());
    constexpr double max_decay = 0.75;
    constexpr Duration whole_history = seconds(2); // a round of this length replaces all others
    Duration const time = round_age(now);
    recent_round_time_ = std::max(time, nanoseconds(recent_round_time_.nanoseconds() / 2));
    last_round_ended_ = now;
    round_began_.reset();
    auto const spent = static_cast<double>(time.nanoseconds());
    double const decay =
        std::clamp(1 - spent / static_cast<double>(whole_history.nanoseconds()), 0.0, max_decay);
    recent_nanoseconds_ = recent_nanoseconds_ * decay + spent;
    recent_items_ = recent_items_ * decay + static_cast<double>(items);
}

Duration DelayPredictor::time_for(std::uint64_t items) const noexcept
{
    if (recent_items_ == 0) {
        return {};
    }
    double const time = recent_nanoseconds_ / recent_items_ * static_cast<double>(items);
    return nanoseconds(static_cast<std::int64_t>(
        std::min(time, static_cast<double>(max_predicted_time.nanoseconds()))));
}

// Refusals keep the queue short. The wait that they prevent therefore counts too.
Duration DelayPredictor::slow_time(Duration now) const noexcept
{
    Duration const prevented =
        has_refused_within(memory_after_refusal, now) ? last_refusal_->time_left : Duration();
    return std::max(recent_round_time_ + round_age(now), prevented);
}

Duration DelayPredictor::predict(std::uint64_t items, Duration now, Duration waited) const noexcept
{
    Duration const limit = std::max(slow_time(now), waited) * max_extrapolation;
    return std::max({std::min(time_for(items), limit), round_age(now), waited});
}

Duration DelayPredictor::predict_from_progress(std::uint64_t items, std::uint64_t gone,
                                               Duration now) const noexcept
{
    JANUS_ASSERT(gone > 0);
    double const time = static_cast<double>(round_age(now).nanoseconds()) *
                        static_cast<double>(items) / static_cast<double>(gone);
    return nanoseconds(static_cast<std::int64_t>(
        std::min(time, static_cast<double>(max_predicted_time.nanoseconds()))));
}

bool DelayPredictor::admit(Duration delay, Duration time_left, Duration now) noexcept
{
    Duration const refused_time =
        has_refused_within(memory, now) ? last_refusal_->time_left : Duration();
    bool const needs_margin = time_left <= refused_time * 2;
    if (delay < min_refused_delay || delay * (needs_margin ? 2 : 1) <= time_left) {
        return true;
    }
    if (time_left * 2 >= refused_time) {
        last_refusal_ = Refusal{now, time_left};
    }
    return false;
}

// Another thread may have begun the round after the caller has read the clock.
Duration DelayPredictor::round_age(Duration now) const noexcept
{
    return round_began_ ? std::max(now - *round_began_, Duration()) : Duration();
}

bool DelayPredictor::has_refused_within(Duration time, Duration now) const noexcept
{
    return last_refusal_ && now - last_refusal_->at < time;
}

} // namespace janus::detail
