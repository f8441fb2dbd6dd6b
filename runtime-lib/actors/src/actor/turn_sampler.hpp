#pragma once
// TurnSampler measures some of one worker's turns for rebalancing and the dashboard. It takes
// samples at a roughly constant rate, so that their cost does not depend on how short the turns
// are. Only the worker's thread uses it.

#include <cstdint>

#include "actor/turn.hpp"
#include "actor/turn_timer.hpp"
#include "message/observation/observer.hpp"

namespace janus::detail {

class TurnSampler {
public:
    /// With `sees_every_turn`, the result of `run_turn` is always 1.
    TurnSampler(Runtime& runtime, bool sees_every_turn);

    /// Runs the cell's turn, and samples it if a sample is due. The result `n` asks the worker to
    /// run `n - 1` turns by itself before it calls this function again.
    std::uint32_t run_turn(Cell& cell) noexcept;

private:
    TurnSample measure(Cell& cell, TurnLimits limits);
    void choose_gap(TurnSample const& last, std::int64_t slowdown);

    Runtime& runtime_;
    TurnTimer timer_{runtime_}; // shares the countdown, so that it adds no check to a turn
    std::uint32_t const max_step_;
    std::uint32_t step_ = 1;  // the last result of `run_turn`
    std::uint32_t turns_ = 0; // since the last sample
    std::uint32_t gap_ = 1;   // the planned number of turns from the last sample to the next
    bool is_sampling_ = false;
    Duration sampled_at_;
    // These two are decaying sums, whose ratio is the worker's recent rate of turns.
    double recent_turns_ = 0;
    double recent_nanoseconds_ = 0;
    std::uint64_t random_ = 1;
};

/// Runs a turn, and returns its sample without a weight or a CPU time.
TurnSample run_sampled_turn(Cell& cell, TurnLimits limits = {}) noexcept;

} // namespace janus::detail
