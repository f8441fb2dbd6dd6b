//! Reads `@settings` and `@secret`.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Gives each `@settings` struct the static method `current`, and reports the fields whose types or
/// names do not suit an option. Call it after all signatures have been resolved.
void declare_settings(Environment& environment, Declarations const& declarations);

/// Marks the secret fields of types, and the secret parameters of actors and supervisors. Reports
/// a secret that a query or a view would expose. Call it after all signatures have been resolved.
void read_secrets(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
