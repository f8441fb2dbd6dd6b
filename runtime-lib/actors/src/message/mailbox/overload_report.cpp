#include "message/mailbox/overload_report.hpp"

#include <array>

#include <fmt/format.h>

#include "message/runtime.hpp"

namespace janus::detail {

void OverloadReport::add(Queue queue, std::string_view subject,
                         std::function<std::string()> const& receiver,
                         std::function<std::string()> const& reason)
{
    // A load that hovers around the capacity counts as one period of overload.
    constexpr Duration time_between_periods = minutes(1);
    constexpr std::array<std::string_view, 3> labels{"mailbox", "store", "link"};
    runtime_.metrics.refused_asks.increment(labels[static_cast<std::size_t>(queue)]);
    Duration const now = milliseconds(runtime_.coarse_milliseconds());
    {
        LockGuard const guard(lock_);
        auto const [last, is_new] = last_refusals_.try_emplace({queue, std::string(subject)}, now);
        if (!is_new && now - std::exchange(last->second, now) < time_between_periods) {
            return;
        }
    }
    runtime_.log().write(LogLevel::warning,
                         fmt::format("overload: asks to {} fail with Overloaded, because {}. "
                                     "Further refusals are counted in janus_refused_asks_total",
                                     receiver(), reason()));
}

std::string OverloadReport::delay_text(std::string_view where, Duration delay, Duration time_left)
{
    return fmt::format("they would wait {} ms {}, and the caller has only {} ms left",
                       delay.millis(), where, time_left.millis());
}

} // namespace janus::detail
