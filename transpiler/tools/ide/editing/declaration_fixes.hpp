//! The quick fixes that change a declaration. The checker does not keep the positions of keywords
//! and the layout of the text, so these fixes are derived from the tokens. Each function returns
//! nothing if the declaration does not have the expected form.
#pragma once

#include "ide/editing/fix.hpp"

namespace janus::ide {

/// For a change of an immutable variable (S0004), turns its `let` into `var`, or copies the
/// parameter into a `var`.
[[nodiscard]] std::optional<Fix> make_mutable(driver::Workspace& program,
                                              diagnostics::Diagnostic const& problem);

/// For a name that its module does not export (S4004), adds `pub` to the declaration.
[[nodiscard]] std::optional<Fix> make_public(driver::Workspace& program,
                                             diagnostics::Diagnostic const& problem);

/// For a function that is named like a hook (W0017), removes `func` and empty parentheses.
[[nodiscard]] std::optional<Fix> make_hook(driver::Workspace& program,
                                           diagnostics::Diagnostic const& problem);

/// For an `impl` that lacks a method (S0010), adds a method that calls `todo()`. The text of the
/// diagnostic's edit is the signature.
[[nodiscard]] Fix add_missing_method(driver::Workspace& program,
                                     diagnostics::Diagnostic const& problem);

} // namespace janus::ide
