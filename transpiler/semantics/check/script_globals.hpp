//! A top-level `let` or `var` of a script is local to the script's statements, unless a function,
//! actor or test in the file refers to it. It then becomes a module-level value, but is still
//! initialised when the script reaches its statement.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Checks, once, the statement that binds this name in a script, and makes its names module-level.
void check_script_global(Environment& environment, Global& global);

/// Removes from the module the script's names that no declaration referred to, and declares the
/// others as globals. Call it after everything except the script itself has been checked.
void finalize_script_globals(Environment& environment, ModuleScope& scope,
                             std::vector<ast::Stmt const*> const& script);

/// Returns the statement that initialises these globals in the script, or null if they are
/// initialised before the script starts.
Stmt* make_script_values(Environment& environment, ScriptValue& value);

} // namespace janus::semantics
