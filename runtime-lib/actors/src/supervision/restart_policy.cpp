// Computes whether a supervisor's restart intensity is exceeded, and the delay before each restart.
// `rules_of` passes the policies of a child on to the simulator.

#include "supervision/restart_policy.hpp"

#include <algorithm>

#include "seams/backoff.hpp"

namespace janus::detail {

std::int64_t IntensityWindow::window(std::int64_t now) const
{
    // A longer window may reach further delays, which make it longer still.
    std::int64_t length = limit_.period.millis();
    for (auto delay = delays_.rbegin(); delay != delays_.rend(); ++delay) {
        if (delay->at < now - length) {
            break;
        }
        length += delay->length;
    }
    return length;
}

bool IntensityWindow::failed(std::int64_t now)
{
    failures_.push_back(now);
    std::size_t const deciding =
        static_cast<std::size_t>(std::max<std::int64_t>(limit_.max_restarts, 0)) + 1;
    while (failures_.size() > deciding) {
        failures_.pop_front();
    }
    while (!delays_.empty() && delays_.front().at < failures_.front()) {
        delays_.pop_front();
    }
    return failures_.size() == deciding && failures_.front() >= now - window(now);
}

void IntensityWindow::delayed(std::int64_t now, std::int64_t delay)
{
    if (delay > 0) {
        delays_.push_back(Delay{now, delay});
    }
}

namespace {

constexpr std::int64_t min_reset_ms = 10'000;

// Returns a uniformly distributed number in [0, 1).
double fraction(Random& random)
{
    return static_cast<double>(random.next() >> 11) * 0x1.0p-53;
}

} // namespace

std::int64_t restart_delay(Backoff const& backoff, std::int64_t n, Random& random)
{
    std::int64_t const base = backoff.base().millis();
    if (n <= 1 || base <= 0) {
        return 0;
    }
    std::int64_t const cap = std::max(base, backoff.cap().millis());
    std::int64_t const delay =
        exponential_delay(milliseconds(base), milliseconds(cap), n - 2).millis();
    // Unlike that of a RetryBackoff, this jitter is chosen by the program and works both ways.
    double const factor = 1.0 + backoff.jitter() * (2.0 * fraction(random) - 1.0);
    return static_cast<std::int64_t>(static_cast<double>(delay) * factor + 0.5);
}

std::int64_t reset_after(Backoff const& backoff, std::int64_t last_delay)
{
    std::int64_t const given = backoff.reset_after().millis();
    return given > 0 ? given : std::max(min_reset_ms, 2 * last_delay);
}

ChildRules rules_of(ChildSpec const& spec)
{
    Shutdown const shutdown = spec.shutdown_limit();
    return {.id = spec.id().to_std(),
            .restart = spec.restart_policy(),
            .significant = spec.is_significant(),
            .is_pool = spec.is_pool(),
            .restarts_on_pledge = spec.restarts_on_pledge(),
            .shutdown = shutdown.is_infinite() ? -1
                        : shutdown.is_brutal() ? 0
                                               : shutdown.time().millis(),
            .start_timeout = spec.start_limit().millis()};
}

} // namespace janus::detail
