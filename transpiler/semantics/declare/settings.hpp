//! Reads `@settings` and `@secret`.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Gives each such struct the static method `current`, and reports the fields that cannot be
/// options because of their types or names. Call it after all signatures have been resolved.
void declare_settings(Environment& environment, Declarations const& declarations);

/// Marks the secret fields of types, and the secret parameters of actors and supervisors. Reports
/// a secret that a query or a view would expose. Call it after all signatures have been resolved.
void read_secrets(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
