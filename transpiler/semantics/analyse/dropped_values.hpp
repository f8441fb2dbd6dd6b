//! Warns about values that the program computes and then drops. The checker collects them in
//! `Environment::dropped_values`; see decision 106.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports each dropped value that is or contains an error (W0008). If the program has no compile
/// errors, it also reports each dropped value of an expression without effects (W0024). Call it
/// after all bodies have been checked.
void warn_of_dropped_values(Environment& environment);

} // namespace janus::semantics
