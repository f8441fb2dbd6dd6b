#include "peer/link/link_load.hpp"

#include <string>
#include <utility>

namespace janus::detail {

void LinkLoad::update()
{
    // This is longer than a round trip between continents.
    constexpr Duration min_stall = milliseconds(500);
    if (!predictor_.is_in_round() && link_.unacked_bytes() == 0) {
        return;
    }
    Duration const now = milliseconds(context_.runtime.coarse_milliseconds());
    if (std::exchange(last_acked_, acked()) != acked() || !predictor_.is_in_round()) {
        last_progress_ = now;
    }
    is_stalled_ = now - last_progress_ >= min_stall;
    if (predictor_.is_in_round() && acked() >= round_end_) {
        predictor_.end_round(acked() - round_start_, now);
    }
    if (!predictor_.is_in_round() && link_.unacked_bytes() != 0) {
        round_start_ = acked();
        round_end_ = link_.end();
        predictor_.begin_round(now);
    }
}

void LinkLoad::reset()
{
    predictor_ = {};
    round_start_ = round_end_ = last_acked_ = 0;
    is_stalled_ = false;
}

bool LinkLoad::admit(ReplySlot const& request, std::size_t held_bytes)
{
    // Fewer bytes do not count as overload. If they wait long, the link is down and may recover.
    constexpr std::size_t min_backlog = std::size_t{64} << 10;
    std::size_t const backlog = link_.unacked_bytes() + held_bytes;
    if (backlog < min_backlog || !predictor_.is_in_round()) {
        return true;
    }
    Duration const now = milliseconds(context_.runtime.coarse_milliseconds());
    Duration const delay = predictor_.predict(backlog, now);
    Duration const left = time_left(request, now);
    if (predictor_.admit(delay, left, now)) {
        return true;
    }
    context_.runtime.overload.add(
        OverloadReport::Queue::link, std::to_string(context_.node),
        [this] { return context_.describe(); },
        [&] { return OverloadReport::delay_text("for the link", delay, left); });
    return false;
}

} // namespace janus::detail
