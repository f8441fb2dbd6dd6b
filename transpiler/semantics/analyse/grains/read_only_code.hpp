//! Checks the code of an exposed grain that the runtime runs on behalf of callers who may have no
//! permission, or as often as it likes: `on_authorize`, the arms of views, and `on_activate`.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Returns whether only an active grain can run `on_authorize`: the hook may read a field that the
/// activation writes, an initial value needs an actor, or one of the two uses a shared variable.
/// Otherwise the runtime denies a message without running the grain's other hooks. Every grain for
/// which this is true gets W0090.
bool authorizes_after_activation(Program const& program, Actor const& grain);

/// Reports S8003 if `on_authorize` or the arm of a view has an effect, or if that arm does not
/// reply. Reports W0090 if a denied message may have an effect, and W0091 if the panic of a call
/// may discard the changes of other calls. The suspension analysis has already reported the places
/// at which such code waits.
void check_read_only_code(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
