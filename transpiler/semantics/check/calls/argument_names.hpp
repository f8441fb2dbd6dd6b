//! Validates the named arguments of a call. The functions are pure and thread-safe.
#pragma once

#include "semantics/advice/candidates.hpp"

#include <optional>

namespace janus::semantics {

/// Returns a diagnostic for the first unknown name, repeated name, or positional argument after a
/// named one. `parameters` lists, in order, the parameters that a caller may pass. `callee` is the
/// function's name as the diagnostic should show it.
std::optional<Diagnostic> find_naming_error(std::string const& callee, Names const& parameters,
                                            ast::List<ast::Argument> arguments);

/// Returns whether the argument is a closure in the last position, where it may follow named
/// arguments without having a name.
bool is_trailing_closure(ast::Argument const& argument, ast::List<ast::Argument> all);

} // namespace janus::semantics
