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

/// Reports S0008 for each name that several imports declare, and that the module has used without a
/// qualifier. Names of functions and modules are exempt.
void report_ambiguous_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module);

} // namespace janus::semantics
