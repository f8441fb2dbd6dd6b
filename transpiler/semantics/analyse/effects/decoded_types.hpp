//! Checks the code that the runtime runs when it decodes a message, an error or the state of a
//! grain: the defaults of fields, and the impls that hash and compare the keys of collections. That
//! code runs on any thread, outside any actor, and possibly before `main`. A default is evaluated
//! even if the bytes have a value for its field. Not thread-safe for one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/analyse/effects/reached_code.hpp"

namespace janus::semantics {

/// Returns a phrase such as "uses the module-level variable `rate`" if the node names a variable
/// that only the strand of `main` may use or that `main` initialises. Otherwise it returns "".
std::string use_of_variable(Program& program, ReachedNode reached);

/// Reports P0010 if that code uses such a variable, or if a default has an effect. Call it after
/// the workflows have been translated, because their variables then belong to their state.
void check_decoded_types(Program& program, diagnostics::Diagnostics& diagnostics);

/// Does the same for stored variables and the results of steps, which `translate_workflows` finds.
void check_decoded_types_of_workflows(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
