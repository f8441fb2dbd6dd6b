#pragma once
// StealTrial measures whether stealing actors from another worker pays off. Actors that mostly
// exchange messages run slower on two cores than on one, and the scheduler cannot see how much they
// compute per message. The stealing worker therefore compares the system's throughput before and
// after a steal. After a clear gain it steals eagerly for a while. Otherwise it returns the actors
// and backs off exponentially. Only that worker's thread may use it, except for `runs`.

#include <algorithm>
#include <atomic>
#include <cstdint>

namespace janus::detail {

class StealTrial {
public:
    // The work that all workers have done up to an instant.
    struct Sample {
        std::int64_t nanoseconds = 0;
        std::int64_t turns = 0;    // excludes turns that yielded inside a loop
        std::int64_t messages = 0; // excludes the first message of each turn
    };
    // `unknown` means that too few turns ran before the steal to provide a baseline.
    enum class Verdict : std::uint8_t { open, paid, lost, unknown };

    // A new system speeds up by itself as its page faults subside, which would distort a trial.
    static bool is_too_early(Sample now) noexcept { return now.nanoseconds < warm_up; }
    // Returns whether turns are long enough to be worth their own core.
    static bool is_heavy(Sample before, Sample now) noexcept { return rate(before, now) < cheap; }

    // Starts a trial for a steal at `now`. Work had been waiting since `before`.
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

    // Returns whether `judge` can decide. Check it first, because sampling slows the other workers.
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
    // Returns whether this many queued actors are enough work to move to another core.
    bool is_worth(std::uint32_t queued) const noexcept { return queued * turn_time_ >= worth; }

    static constexpr std::int64_t duration = 2'000'000; // all times here are in nanoseconds
    static constexpr std::int64_t warm_up = 20'000'000;
    static constexpr std::int64_t min_turns = 10;
    static constexpr std::int64_t eager_time = 50'000'000;
    static constexpr std::int64_t min_backoff = 20'000'000;
    static constexpr int max_doublings = 5;
    static constexpr double min_gain = 1.2;
    static constexpr double cheap = 500; // turns and messages per millisecond
    static constexpr std::int64_t worth = 20'000;

private:
    // Returns the turns and messages per millisecond between two samples.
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
    std::int64_t turn_time_ = 0; // the average length of a turn before the trial
    Sample begun_;
    std::int64_t rests_until_ = 0;
    std::int64_t eager_until_ = 0;
};

} // namespace janus::detail
