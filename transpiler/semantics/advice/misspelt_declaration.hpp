//! Detects declarations whose keyword is misspelt or comes from another language. The parser reads
//! `strct Point { … }` and `def f() do … end` as calls of `strct` and `def`.
#pragma once

#include "semantics/environment/environment.hpp"

#include <optional>

namespace janus::semantics {

/// Returns the error for a file-level statement that is such a declaration, and nothing otherwise.
/// Poisons the declared name, so that its uses cause no further errors.
std::optional<Diagnostic> misspelt_declaration(ast::Stmt const& statement, ModuleScope& scope);

} // namespace janus::semantics
