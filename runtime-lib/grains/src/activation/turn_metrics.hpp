#pragma once
// GrainTurnMetrics counts and times the handlers of one grain. A turn lasts from when the grain
// takes a message, a post or a reminder until its handler returns, including the handler's waits
// but not the commit that follows. Only the grain's own turns use it.

#include <janus/values/exit_reason.hpp>

#include "actor/cold_state.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_metrics.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class GrainTurnMetrics {
public:
    /// Does nothing inside a turn, because a handler may `receive` further messages.
    void begin(GrainContext const& grain) noexcept
    {
        // A dashboard may be enabling the two metrics at this moment.
        GrainMetrics const& metrics = grain.runtime().get<GrainMetrics>();
        if (metrics.grain_turns.is_enabled() && metrics.grain_turn_duration.is_enabled() &&
            begun_ns_ == no_turn) {
            begun_ns_ = grain.runtime().elapsed_nanoseconds();
        }
    }

    /// Called when the grain waits for a message, which ends the turn unless a handler is waiting.
    void on_receive(GrainContext const& grain)
    {
        Cell const& cell = grain.cell();
        if (begun_ns_ != no_turn && cell.next == cell.root &&
            cell.cold_state->interrupted.empty()) {
            end(grain, Outcome::ok);
        }
    }

    /// Called when the activation ends, which it may do in the middle of a turn.
    void on_exit(GrainContext const& grain, ExitReason const& reason)
    {
        if (begun_ns_ != no_turn) {
            end(grain, reason.is_abnormal() ? Outcome::error : Outcome::ok);
        }
    }

    /// Counts a message that was handled inside another turn, whose duration includes its time.
    static void count_interleaved(GrainContext const& grain)
    {
        grain.runtime().get<GrainMetrics>().grain_turns.increment(grain.type().name, "ok");
    }

private:
    enum class Outcome : std::uint8_t { ok, error };
    static constexpr std::int64_t no_turn = -1;

    void end(GrainContext const& grain, Outcome outcome)
    {
        Runtime& runtime = grain.runtime();
        std::int64_t const taken_ns =
            runtime.elapsed_nanoseconds() - std::exchange(begun_ns_, no_turn);
        if (durations_ == nullptr) {
            durations_ = &runtime.get<GrainMetrics>().grain_turn_duration.series(grain.type().name);
            ok_turns_ = &runtime.get<GrainMetrics>().grain_turns.series(grain.type().name, "ok");
        }
        if (outcome == Outcome::ok) {
            ok_turns_->add(1);
        } else {
            runtime.get<GrainMetrics>().grain_turns.increment(grain.type().name, "error");
        }
        durations_->observe(nanoseconds(taken_ns));
    }

    std::int64_t begun_ns_ = no_turn; // since the node started
    // The first turn of the activation looks these two series up.
    MetricSeries* ok_turns_ = nullptr;
    MetricSeries* durations_ = nullptr;
};

} // namespace janus::detail
