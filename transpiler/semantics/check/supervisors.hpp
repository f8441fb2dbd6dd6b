//! Checks supervisors in two passes: first their children, and then their options and code.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Resolves the supervisor's children and function signatures. All actors must have been declared.
void resolve_supervisor(Environment& environment, Supervisor& supervisor,
                        ast::Supervisor const& syntax, ModuleScope& scope);
/// Maps the type parameters of the child's actor to the child's type arguments.
Substitution substitution_of(ChildSpec const& child);
/// Names the child for a diagnostic, for example "actor `Worker`".
std::string describe_child(ChildSpec const& child);
/// Reports supervisors that would start themselves recursively.
void check_supervisor_cycles(Environment& environment);
/// Checks the supervisor's functions, its options and the arguments of its children.
void check_supervisor(Environment& environment, Supervisor& supervisor,
                      ast::Supervisor const& syntax, ModuleScope& scope);

} // namespace janus::semantics
