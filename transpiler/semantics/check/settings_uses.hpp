//! Checks the places where settings are given or read before a node has started.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Checks the arguments of `@settings(…)` before each test, and makes a function of each.
void check_test_settings(Environment& environment, Declarations const& declarations);

/// Reports a call of `current()` that is written in the value of a module-level variable or in the
/// default of a setting. The runtime detects indirect calls.
void refuse_early_settings(Environment& environment);

} // namespace janus::semantics
