//! Makes the variables of a script visible to the functions in its file. check/script_globals.hpp
//! later decides which of them really become globals.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns whether the file has statements other than declarations, and no `main`.
bool is_script(ast::Module const& syntax);

/// Declares a global for each name that the script binds. A name stays local if it is bound twice,
/// or if the module or a function of the prelude already uses it.
void offer_script_names(Environment& environment, ModuleScope& scope,
                        std::vector<ast::Stmt const*> const& script);

} // namespace janus::semantics
