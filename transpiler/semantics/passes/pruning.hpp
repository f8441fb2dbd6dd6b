//! Removes the statements with errors from checked bodies, so that the later passes can analyse the
//! rest of each body and need not expect incomplete code. The same walk completes the findings of a
//! body: whether it is broken, and which bodies it uses.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Prunes all bodies and all initial values. It removes nothing from a program without errors.
void prune_program(Environment& environment);

} // namespace janus::semantics
