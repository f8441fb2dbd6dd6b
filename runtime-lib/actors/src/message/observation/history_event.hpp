#pragma once
// Lets a feature explain in the simulator's history why an actor's code runs, or why it does not.

#include <fmt/format.h>
#include <janus/values/exit_reason.hpp>
#include <janus/values/text.hpp>

#include "message/observation/simulation_observer.hpp"
#include "message/runtime.hpp"

namespace janus::detail {

/// Calls `describe` only in a simulation; see `SimulationObserver::reports`.
template <class F> void add_to_history(Cell& cell, F describe, Envelope const* message = nullptr)
{
    if (SimulationObserver* const observer = cell.runtime->sim_observer()) [[unlikely]] {
        observer->reports(cell, describe(), message);
    }
}

/// Records that the actor is about to handle the end of an actor that it watches.
inline void add_down_to_history(Cell& cell, Pid ended, ExitReason const& reason)
{
    add_to_history(cell, [&] {
        return fmt::format("learns that {} is down: {}", to_text(ended).view(),
                           reason.to_text().view());
    });
}

} // namespace janus::detail
