#include "sim/idle_skipper.hpp"

#include <janus/detail/message/timer.hpp>

#include "message/runtime.hpp"
#include "sim/world.hpp"

namespace janus::detail {

namespace {

// This is not a round number, so that the checks do not always coincide with the nodes' own timers.
constexpr Duration idle_check_interval = milliseconds(997);
// After this time every message has arrived, and every commit has been stored.
constexpr Duration min_idle_time = seconds(10);
// After this time the longest scheduled fault is over.
constexpr Duration min_time_since_fault = minutes(3);
// The nodes get this time to notice the jump before the program continues.
constexpr Duration time_after_jump = seconds(3);

bool is_housekeeping_timer(WheelEntry const& entry)
{
    return entry.action == Timer().action &&
           is_housekeeping(*static_cast<Timer const&>(entry).cell);
}

} // namespace

void IdleSkipper::check()
{
    if (is_idle()) {
        Duration const skipped = next_work() - time_after_jump - now();
        if (skipped >= min_idle_time) {
            world_.executor().timeline().skip(seconds(skipped.seconds()));
        }
    }
    world_.after(idle_check_interval, [this] { check(); });
}

bool IdleSkipper::is_idle() const
{
    std::vector<InjectedFault> const& faults = world_.injected_faults();
    return now() - world_.executor().last_program_turn() >= min_idle_time &&
           (faults.empty() || now() - faults.back().time >= min_time_since_fault) &&
           world_.executor().is_quiet() && !world_.network().has_cuts() &&
           !world_.store().has_faults() && world_.is_stable();
}

// Returns the time of the next timer, reminder or fault, or else the time limit of the run.
Duration IdleSkipper::next_work() const
{
    std::int64_t next_ms = std::min(world_.executor().limits().milliseconds,
                                    world_.executor().timeline().next_fault() / 1'000'000);
    for (std::size_t const number : world_.living()) {
        Runtime& runtime = world_.node(number).runtime();
        runtime.for_each_timer([&](WheelEntry const& timer) {
            if (!is_housekeeping_timer(timer)) {
                next_ms = std::min(next_ms, runtime.start_nanoseconds() / 1'000'000 + timer.due);
            }
        });
    }
    std::int64_t const start_ms = clock_.wall_nanoseconds() / 1'000'000 - now().millis();
    for (auto const& [key, row] : world_.store().rows()) {
        if (row.next_reminder.is_set()) {
            next_ms = std::min(next_ms, std::max(row.next_reminder.millis(), start_ms) - start_ms);
        }
    }
    return milliseconds(next_ms);
}

} // namespace janus::detail
