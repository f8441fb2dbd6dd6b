//! Finds the arms of grains that certainly leave the stored state unchanged, so that the runtime
//! need not encode and compare it after their messages. When in doubt, the pass assumes a change.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Sets `Arm::keeps_state` and `Arm::may_write` in every grain that is persisted after each turn.
void find_unchanged_state(Program& program);

} // namespace janus::semantics
