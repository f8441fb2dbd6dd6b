//! Supervisors: their children and options, then the code inside them.
#pragma once

#include "semantics/declare/declarations.hpp"
#include "semantics/program/substitute.hpp"

namespace janus::semantics {

/// Which children a supervisor has; needs the names of all actors.
void resolve_supervisor(Environment& environment, Supervisor& supervisor,
                        ast::Supervisor const& syntax, ModuleScope& scope);
/// The type arguments of a child's actor.
Substitution substitution_of(ChildSpec const& child);
/// "actor `Worker`".
std::string describe_child(ChildSpec const& child);
/// Reports supervisors that would start themselves, without end.
void check_supervisor_cycles(Environment& environment);
/// The arguments of its children and the numbers of its options.
void check_supervisor(Environment& environment, Supervisor& supervisor,
                      ast::Supervisor const& syntax, ModuleScope& scope);

} // namespace janus::semantics
