//! Checks all bodies of a program, or some of them again.
#pragma once

#include "semantics/declare/declarations.hpp"

#include <span>

namespace janus::semantics {

/// Checks every body and every initial value for the first time. It moves the diagnostics of
/// `environment` into the findings of the bodies.
void check_all_bodies(Environment& environment, Declarations const& declarations);

/// Forgets all that is known about the bodies, and checks them from their current syntax. Returns
/// false if that has changed a signature, after which the environment is useless.
[[nodiscard]] bool check_bodies_again(Environment& environment,
                                      std::span<CheckedBody* const> bodies);

/// Returns the code of the bodies.
Selection select_bodies(Program& program, std::span<CheckedBody* const> bodies);

} // namespace janus::semantics
