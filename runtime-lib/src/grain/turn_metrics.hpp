#pragma once
// GrainTurnMetrics counts and times the handlers of one grain. A turn lasts from when the grain
// takes a message, a post or a reminder until its handler returns, including the handler's waits
// but not the commit that follows. Only the grain's own turns use it.

#include <janus/values/exit_reason.hpp>

#include "actor/cold_state.hpp"
#include "grain/grain_context.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

class GrainTurnMetrics {
public:
    /// Does nothing inside a turn, because a handler may `receive` further messages.
    void begin(GrainContext const& grain) noexcept
    {
        if (grain.runtime().metrics.grain_turns.is_enabled() && begun_ns_ == no_turn) {
            begun_ns_ = grain.runtime().elapsed_nanoseconds();
        }
    }

    /// Called when the grain waits for a message, which ends the turn unless a handler is waiting.
    void on_receive(GrainContext const& grain)
    {
        Cell const& cell = grain.cell();
        if (begun_ns_ != no_turn && cell.next == cell.root &&
            cell.cold_state->interrupted.empty()) {
            end(grain, "ok");
        }
    }

    /// Called when the activation ends, which it may do in the middle of a turn.
    void on_exit(GrainContext const& grain, ExitReason const& reason)
    {
        if (begun_ns_ != no_turn) {
            end(grain, reason.is_abnormal() ? "error" : "ok");
        }
    }

    /// Counts a message that was handled inside another turn, whose duration includes its time.
    static void count_interleaved(GrainContext const& grain)
    {
        grain.runtime().metrics.grain_turns.increment(grain.type().name, "ok");
    }

private:
    static constexpr std::int64_t no_turn = -1;

    void end(GrainContext const& grain, std::string_view outcome)
    {
        Runtime& runtime = grain.runtime();
        std::int64_t const taken_ns =
            runtime.elapsed_nanoseconds() - std::exchange(begun_ns_, no_turn);
        runtime.metrics.grain_turns.increment(grain.type().name, outcome);
        runtime.metrics.grain_turn_duration.observe(nanoseconds(taken_ns), grain.type().name);
    }

    std::int64_t begun_ns_ = no_turn; // since the node started
};

} // namespace janus::detail
