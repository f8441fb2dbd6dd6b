//! Prints the syntax tree as text.
#pragma once

#include "syntax/ast.hpp"

#include <string>

namespace janus::syntax {

/// Returns the syntax tree as stable text, for tests and `janusc dump ast`. Expressions are nested
/// lists, and each statement or declaration has its own line. Spans and comments are left out, so
/// trees with the same meaning produce the same text.
[[nodiscard]] std::string dump(ast::Module const& module);

/// Returns one expression as it appears in the dump of a module.
[[nodiscard]] std::string dump(ast::Expr const& expression);

} // namespace janus::syntax
