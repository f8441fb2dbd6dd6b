//! Warns about hooks that an actor seems to rely on but does not have: a grain that sets a reminder
//! without `on_reminder` (W0016), and a hook that was written as a function (W0017).
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

void warn_of_missing_hooks(Actor& actor, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
