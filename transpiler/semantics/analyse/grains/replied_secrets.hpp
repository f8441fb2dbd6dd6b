//! Follows each `@secret` through the program, so that none reaches a client of an exposed grain.
//! docs/guides/settings.md lists what counts as derived from a secret.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Reports S8002 wherever the reply to an exposed case, or an error that is sent in its place, may
/// be derived from a secret. Call it before `mask_logged_secrets`.
void check_replied_secrets(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
