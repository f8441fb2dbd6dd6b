//! Names that a module imports from several modules. The first import must not simply win, because
//! a change of that module could then redirect a name, even that of a grain.
#pragma once

#include "semantics/analyze.hpp"
#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Adds each such name to `ModuleScope::selected`, where its uses are recorded. Functions become
/// one set of overloads, which a scope without a name owns. All names must have been declared.
void select_contested_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module);

/// Reports the other contested names that the module has used without a qualifier.
void report_contested_names(Environment& environment, std::vector<ModuleInput> const& inputs,
                            std::size_t module);

} // namespace janus::semantics
