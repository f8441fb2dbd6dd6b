//! Declares all modules of a program, connects them through their imports, and resolves their
//! signatures. No body is looked at.
#pragma once

#include "semantics/analyze.hpp"
#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Declares the prelude and the modules. The first scopes of `environment` are then those of
/// `inputs`, in the same order.
Declarations declare_program(Environment& environment, std::vector<ModuleInput> const& inputs);

/// Reports W0002 for the imports of one module that no lookup has used.
void warn_of_unused_imports(Environment& environment, ModuleInput const& input,
                            ModuleScope const& scope);

// -- contested names
// Names that a module imports from several modules. The first import must not simply win, because
// a change of that module could then redirect a name, even that of a grain.

/// Adds each such name to `ModuleScope::selected`, where its uses are recorded. Functions become
/// one set of overloads, which a scope without a name owns. All names must have been declared.
void select_contested_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module);

/// Reports the other contested names that the module has used without a qualifier.
void report_contested_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module);

} // namespace janus::semantics
