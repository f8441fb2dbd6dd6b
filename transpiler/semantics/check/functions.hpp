//! Checks the bodies of functions, each of them once.
#pragma once

namespace janus::semantics {

struct Environment;
struct Function;

/// Checks the body of a function early, because a call needs its inferred result type.
void infer_result(Environment& environment, Function& function);

/// Checks the body of a function, unless it has been checked or is being checked.
void check_function(Environment& environment, Function& function);

} // namespace janus::semantics
