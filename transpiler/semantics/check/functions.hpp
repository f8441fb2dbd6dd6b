//! Checks the bodies of functions, each of them once.
#pragma once

#include "syntax/ast.hpp"

namespace janus::semantics {

struct CheckedBody;
struct Environment;
struct Function;

/// Checks the body of a function now, because the current code needs its inferred result type, or
/// must know whether it changes `self`.
void check_callee(Environment& environment, Function& function);
/// Checks the body of a function, unless it has been checked or is being checked.
void check_function(Environment& environment, Function& function);
void check_test(Environment& environment, CheckedBody& body, ast::Block const& code);

} // namespace janus::semantics
