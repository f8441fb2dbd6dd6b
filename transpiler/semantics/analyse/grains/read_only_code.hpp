//! Checks the code of an exposed grain that the runtime runs on behalf of callers who may have no
//! permission, or as often as it likes: `on_authorize`, the arms of views, and `on_activate`.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether only an active grain can run `on_authorize`: the hook may read a field that
/// `on_activate` or `on_start` writes, an initial value needs an actor, or the grain shares
/// variables. Otherwise the runtime can deny a message without activating a grain that does not
/// exist. Call it after `find_shared_variables`.
bool authorizes_after_activation(Program const& program, Actor const& grain);

/// Reports S8003 if `on_authorize` or the arm of a view has an effect, or if that arm does not
/// reply. Reports W0090 if a denied message may change a grain by activating it. The suspension
/// analysis has already reported the places at which such code waits.
void check_read_only_code(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
