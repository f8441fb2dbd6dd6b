//! Keeps a `@secret` out of the log and out of crash reports when the program names it directly.
//! The runtime masks the secret fields of whole values by itself.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

/// Replaces each secret with its mask in the arguments of `log`, in the messages of `assert`,
/// `panic`, `expect` and `Error.name(…)`, in the labels of metrics, and in the strings that are
/// built there. It also marks the comparisons of assertions and the keys of maps whose failure
/// would show a secret.
void mask_logged_secrets(Program& program);

/// Returns whether the value is, or visibly contains, a secret field or variable.
bool reveals_secret(Expr const& value);

} // namespace janus::semantics
