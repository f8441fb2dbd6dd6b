#include "actor/turn_timer.hpp"

#include <algorithm>
#include <utility>

#include <janus/detail/message/actor_kind.hpp>

#include "message/runtime.hpp"

namespace janus::detail {

TurnTimer::Timing::Timing(TurnTimer& timer, Cell const& cell, std::uint32_t weight) noexcept
    : weight_(weight)
{
    if (timer.runtime_.metrics.actor_turn_duration.is_enabled()) {
        timer_ = &timer;
        type_ = actor_type_label(*cell.kind.load(std::memory_order_relaxed));
    }
    timer.begin(weight); // the search for stuck handlers needs the gap even without metrics
}

TurnTimer::Timing::~Timing()
{
    if (timer_ != nullptr) {
        Runtime& runtime = timer_->runtime_;
        runtime.metrics.actor_turn_duration.observe_sample(
            nanoseconds(runtime.elapsed_nanoseconds()) - timer_->begun_at_, weight_, type_);
    }
}

// The gap varies at random, because turns often repeat in a fixed cycle. It at most doubles, so
// that a short burst does not hide the turns that follow it.
void TurnTimer::begin(std::uint32_t weight) noexcept
{
    // A timing costs a few tenths of a microsecond, so this interval keeps the cost below 0.1 %
    // of a core.
    constexpr std::int64_t interval_ns = 1'000'000;
    Duration const now = nanoseconds(runtime_.elapsed_nanoseconds());
    std::int64_t const passed_ns = (now - std::exchange(begun_at_, now)).nanoseconds();
    auto const limit = static_cast<std::uint32_t>(std::clamp<std::int64_t>(
        interval_ns * weight / (passed_ns + 1), 1, std::min(2 * weight, max_gap)));
    random_ = random_ * 6'364'136'223'846'793'005 + 1; // Knuth's linear congruential generator
    gap_ = limit - static_cast<std::uint32_t>(random_ >> 33) % (limit / 2 + 1);
}

std::string_view actor_type_label(ActorKind const& kind) noexcept
{
    return kind.name.empty() ? "other" : kind.name;
}

} // namespace janus::detail
