#pragma once
// The expiry of grains that are no longer used (decision 166). A grain's expiry time is a function
// of the time of its last write. The row has it in place of the next reminder, so the reminder scan
// finds expired rows, and an inactive grain needs no timer. Only the grain's turns use this file.

#include <cstdint>

#include <janus/store.hpp>

#include "commit/grain_context.hpp"
#include "commit/grain_state.hpp"

namespace janus::detail {

inline bool expires(GrainType const& type)
{
    return type.expiry > Duration();
}

/// Returns when a row that is written at `stored_at` expires, in milliseconds since 1970, or 0 if
/// the grain's type does not expire.
std::int64_t expiry_time(GrainContext const& grain, std::int64_t stored_at);

/// Returns true if the grain has a stored state, has neither a reminder nor a pending post, and has
/// reached its expiry time.
bool has_expired(GrainContext const& grain, GrainState const& state);

/// Reports that the grain has handled a message. Requests a write if the row could otherwise expire
/// too early.
void renew_expiry(GrainContext const& grain, GrainState& state);

/// Requests a write if the row, which has just been restored, was written with another setting for
/// expiry. Such a row does not tell when the grain was last used, so the idle time starts again.
void reconcile_expiry(GrainContext const& grain, StoreRow const& row, GrainState& state);

} // namespace janus::detail
