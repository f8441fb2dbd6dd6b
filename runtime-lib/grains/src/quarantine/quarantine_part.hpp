#pragma once
// The part of a grain that makes an Attempt for its activation, if recovered work is the only
// reason for that. The attempt covers schema migration, `on_activate` and the hooks of an expiry.

#include "activation/part_kind.hpp"
#include "quarantine/attempt.hpp"

namespace janus::detail {

PartKind const& quarantine_kind();

/// Empties `attempt`, and ends it once the commit of the present turn has begun. Encoding the state
/// is thus a part of the attempt, because that may be what exhausts the memory.
void end_with_turn(GrainContext const& grain, Attempt& attempt);

} // namespace janus::detail
