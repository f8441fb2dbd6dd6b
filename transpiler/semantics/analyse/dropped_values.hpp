//! Warns about values that the program computes and then drops. The checker collects them in
//! `BodyFindings::dropped`; see decision 106.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Reports each dropped value of the body that is or contains an error (W0008), and fills in
/// `BodyFindings::unused_values`.
void warn_of_dropped_errors(Environment& environment, BodyFindings& body);

/// Reports each of `BodyFindings::unused_values` whose expression has no effects (W0024).
void warn_of_unused_values(Environment& environment);

} // namespace janus::semantics
