//! The names that the arguments of a call are given by. Pure; any thread.
#pragma once

#include "semantics/advice/candidates.hpp"

#include <optional>

namespace janus::semantics {

/// The first problem with them, if any: a name of no parameter, one given twice, one without a name
/// after one that has a name. `parameters`: those a caller may give, in order; `callee` as a
/// message names it.
std::optional<Diagnostic> find_naming_error(std::string const& callee, Names const& parameters,
                                            ast::List<ast::Argument> arguments);

/// A closure may come last without a name, also behind arguments that have one.
bool is_trailing_closure(ast::Argument const& argument, ast::List<ast::Argument> all);

} // namespace janus::semantics
