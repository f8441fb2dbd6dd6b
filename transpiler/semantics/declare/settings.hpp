//! Declares the structs that are marked `@settings`.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Gives each such struct the static method `current`, and reports the fields that cannot be
/// options because of their types or names. Call it after all signatures have been resolved.
void declare_settings(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
