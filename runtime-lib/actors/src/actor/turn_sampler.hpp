#pragma once
// Measures some of one worker's turns, for the metrics, for rebalancing and for the dashboard.

#include <cstdint>
#include <string_view>

#include <janus/values/time_values.hpp>

#include "actor/turn.hpp"
#include "message/observation/observer.hpp"

namespace janus::detail {

class Runtime;
struct ActorKind;
struct Cell;

/// Returns the value of the label `type` for the actors of this kind. Tasks have no name, and get
/// the value `other`.
std::string_view actor_type_label(ActorKind const& kind) noexcept;

// TurnTimer measures one worker's turns for `janus_actor_turn_duration_seconds`. It times every
// turn while turns are slow or rare. Otherwise it times one in up to 256, which then stands for the
// turns since the previous one. Only the worker's thread uses it.
class TurnTimer {
public:
    /// Times a turn from its construction to its destruction, if metrics are enabled.
    class Timing {
    public:
        /// `weight` is the number of turns since the previous timing, including this one.
        Timing(TurnTimer& timer, Cell const& cell, std::uint32_t weight) noexcept;
        Timing(Timing const&) = delete;
        Timing& operator=(Timing const&) = delete;
        ~Timing();

    private:
        TurnTimer* timer_ = nullptr; // null if metrics are not enabled
        std::string_view type_;      // copied, because the cell may be reused after the turn
        std::uint32_t const weight_;
    };

    explicit TurnTimer(Runtime& runtime) : runtime_(runtime) {}

    /// Returns after how many turns, at the latest, the next timing is due.
    std::uint32_t gap() const noexcept { return gap_; }

private:
    static constexpr std::uint32_t max_gap = 256;

    void begin(std::uint32_t weight) noexcept;

    Runtime& runtime_;
    std::uint32_t gap_ = max_gap;
    Duration begun_at_; // the start of the latest timed turn
    std::uint64_t random_ = 1;
};

// TurnSampler measures some of one worker's turns for rebalancing and the dashboard. It takes
// samples at a roughly constant rate, so that their cost does not depend on how short the turns
// are. Only the worker's thread uses it.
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
