//! A script's `let` and `var` are local to its statements, unless something else of the file speaks
//! of them: functions, actors, tests. Then they belong to the module, but are still made where they
//! stand, when the script comes there.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Checks the statement that binds a script's global, once: from now on it belongs to the module.
void check_script_global(Environment& environment, Global& global);

/// Takes those back that nobody spoke of. After everything but the script itself is checked.
void finalize_script_globals(Environment& environment, ModuleScope& scope,
                             std::vector<ast::Stmt const*> const& script);

/// The rest of the statement in the script, if it binds such names. Null: nothing.
Stmt* make_script_values(Environment& environment, ScriptValue& value);

} // namespace janus::semantics
