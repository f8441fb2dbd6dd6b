#pragma once
// Hibernation saves memory on a node with many idle grains. A hibernating grain is still active,
// but keeps only its object and what it knows of its row. It has no cell, coroutine, route or
// GrainActivation. Any message restores those, without running a hook or reading the store.

#include <memory>

#include "activation/grain_route.hpp"
#include "activation/resume_timer.hpp"
#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

struct Hibernation : ResumeTimer { // the timer fires at the idle timeout
    std::unique_ptr<Grain> grain;
    KnownRow row;
    RankedList<HiddenField> hidden;
    std::unique_ptr<HibernatingRoute> route; // null outside a cluster
};

/// Returns true if a Hibernation can hold all that the grain and its cell need to remember.
bool fits_hibernation(GrainContext const& grain, GrainState const& state);

/// Releases the grain's cell and keeps a Hibernation instead. If it returns true, the activation
/// has been destroyed. It returns false if a message has just arrived.
bool try_to_hibernate(GrainContext const& grain, GrainState& state, Duration timeout_at);

/// Gives the object of a hibernating grain to its new cell. Call it before the cell's first turn.
void move_into_cell(Hibernation& kept, GrainActivation& activation);

/// Returns true if the grain has been resumed, but its `run` has not yet reached its first receive.
bool has_yet_to_run(Cell const& cell);

} // namespace janus::detail
