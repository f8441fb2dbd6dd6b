#pragma once
// BusyPoll spins for some microseconds before a thread sleeps, because waking the thread may take
// longer than the awaited event. It backs off exponentially when spinning finds nothing. Only one
// thread at a time may use it.

#include <algorithm>
#include <chrono>
#include <cstdint>

#include "seams/threads.hpp"

namespace janus::detail {

class BusyPoll {
public:
    // Calls `poll(keep_polling)`, which must spin while `keep_polling()` is true and return whether
    // it found something. Returns that result, or false while backing off.
    template <class Poll> bool with(Poll poll)
    {
        if (to_skip_ != 0) {
            --to_skip_;
            return false;
        }
        auto const limit = Clock::now() + std::chrono::microseconds(80);
        bool const has_found = poll([limit] {
            yield_thread();
            return Clock::now() < limit;
        });
        misses_ = has_found && Clock::now() < limit ? 0 : std::min(misses_ + 1, 8U);
        to_skip_ = (1U << misses_) / 4;
        return has_found;
    }

    template <class Condition> bool until(Condition holds)
    {
        return with([&](auto keep_polling) {
            while (!holds() && keep_polling()) {
            }
            return holds();
        });
    }

private:
    using Clock = std::chrono::steady_clock;

    std::uint32_t misses_ = 0;
    std::uint32_t to_skip_ = 0;
};

} // namespace janus::detail
