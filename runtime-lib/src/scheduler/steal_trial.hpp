#pragma once
// StealTrial: whether taking actors from another worker's queue pays. Actors that mostly talk to
// each other get less done on two cores than on one, because each message then crosses between
// them; how much the actors compute for a message cannot be seen from outside. So the worker that
// steals compares what the system got done before and after. If much was gained, it steals eagerly
// for a while; if little, it gives the actors back and rests, each time twice as long. Only that
// worker's thread, except for `runs`.

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace janus::detail {

class StealTrial {
public:
    // The work that all workers have done up to an instant.
    struct Sample {
        std::int64_t nanoseconds = 0;
        std::int64_t turns = 0;    // one that has given way drops out until it goes on
        std::int64_t messages = 0; // beyond the first of a turn
    };
    // Unknown: before it began to steal one turn took all the time, which tells nothing about the
    // others.
    enum class Verdict : std::uint8_t { open, paid, lost, unknown };

    // At first a system gets faster by itself, as its memory is touched for the first time.
    static bool is_too_early(Sample now) noexcept { return now.nanoseconds < warm_up; }
    // Long turns are worth a core of their own.
    static bool is_heavy(Sample before, Sample now) noexcept { return rate(before, now) < cheap; }

    // The first one, at `now`; work had been waiting since `before`.
    void begin(Sample before, Sample now) noexcept
    {
        rate_before_ = rate(before, now);
        turn_time_ = (now.nanoseconds - before.nanoseconds) /
                     std::max<std::int64_t>(now.turns - before.turns, 1);
        knows_before_ = now.turns - before.turns >= min_turns;
        begun_ = now;
        runs_.store(true, std::memory_order_relaxed);
    }
    bool runs() const noexcept { return runs_.load(std::memory_order_relaxed); }

    // Whether `judge` can tell. To look at what the others get done slows them down.
    bool is_due(std::int64_t nanoseconds) const noexcept
    {
        return runs() && nanoseconds - begun_.nanoseconds >= duration;
    }

    Verdict judge(Sample now) noexcept
    {
        if (!is_due(now.nanoseconds)) {
            return Verdict::open;
        }
        runs_.store(false, std::memory_order_relaxed);
        if (!knows_before_ && !is_heavy(begun_, now)) {
            return Verdict::unknown;
        }
        if (!knows_before_ || rate_before_ < cheap ||
            rate(begun_, now) >= rate_before_ * min_gain) {
            losses_ = 0;
            eager_until_ = now.nanoseconds + eager_time;
            return Verdict::paid;
        }
        rests_until_ = now.nanoseconds + (min_backoff << losses_);
        losses_ = std::min(losses_ + 1, max_doublings);
        return Verdict::lost;
    }

    bool rests(std::int64_t nanoseconds) const noexcept { return nanoseconds < rests_until_; }
    bool is_eager(std::int64_t nanoseconds) const noexcept
    {
        return runs() || nanoseconds < eager_until_;
    }
    // Whether so many waiting actors are worth the way to another core.
    bool is_worth(std::uint32_t queued) const noexcept { return queued * turn_time_ >= worth; }

    static constexpr std::int64_t duration = 2'000'000; // nanoseconds, as all times here
    static constexpr std::int64_t warm_up = 20'000'000;
    static constexpr std::int64_t min_turns = 10;
    static constexpr std::int64_t eager_time = 50'000'000;
    static constexpr std::int64_t min_backoff = 20'000'000;
    static constexpr int max_doublings = 5;
    static constexpr double min_gain = 1.2;
    static constexpr double cheap = 500; // turns and messages in a millisecond
    static constexpr std::int64_t worth = 20'000;

private:
    // In a millisecond.
    static double rate(Sample from, Sample to) noexcept
    {
        std::int64_t const done = to.turns - from.turns + to.messages - from.messages;
        std::int64_t const time = to.nanoseconds - from.nanoseconds;
        return static_cast<double>(done) * 1e6 /
               static_cast<double>(std::max<std::int64_t>(time, 1));
    }

    std::atomic<bool> runs_{false};
    bool knows_before_ = false;
    int losses_ = 0;
    double rate_before_ = 0;
    std::int64_t turn_time_ = 0; // before the first one
    Sample begun_;
    std::int64_t rests_until_ = 0;
    std::int64_t eager_until_ = 0;
};

} // namespace janus::detail
