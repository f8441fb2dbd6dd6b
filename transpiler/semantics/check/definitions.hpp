//! Checks the code that belongs to a declaration: the bodies of functions, default values, the
//! initialisers of module-level values, actors, supervisors, and the settings of tests.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

// -- functions

/// Checks the body of a function now, because the current code needs its inferred result type, or
/// must know whether it changes `self`.
void check_callee(Environment& environment, Function& function);
/// Checks the body of a function, unless it has been checked or is being checked.
void check_function(Environment& environment, Function& function);
void check_test(Environment& environment, CheckedBody& body, ast::Block const& code);

// -- default values

/// Records the default values of all fields. Call it before `check_default_fields`, because one
/// default may use another.
void record_default_fields(Environment& environment, Declarations const& declarations);
void check_default_fields(Environment& environment, Declarations const& declarations);

/// Reports S2002 and returns true if this parameter's default value is needed while it is being
/// checked.
bool report_cyclic_default(Environment& environment, FunctionSyntax const& syntax, std::size_t at);
/// Returns the default value of parameter `at`, checking it on first use.
Expr* default_argument(Environment& environment, Function& function, std::size_t at);
/// Checks all default values of the function, including those that no call uses.
void check_default_arguments(Environment& environment, Function& function);

// -- globals

/// Checks the initialiser and infers the type, once. A recursive call, for a value that depends on
/// itself, leaves the type unknown.
void check_global(Environment& environment, Global& global);

// -- script globals
// A top-level `let` or `var` of a script is local to the script's statements, unless a function,
// actor or test in the file refers to it. It then becomes a module-level value, but is still
// initialised when the script reaches its statement.

/// Removes from the module the script's names that no declaration referred to, and declares the
/// others as globals. Call it after everything except the script itself has been checked.
void finalize_script_globals(Environment& environment, ModuleScope& scope,
                             std::vector<ast::Stmt const*> const& script);

/// Returns the statement that initialises these globals in the script, or null if they are
/// initialised before the script starts.
Stmt* make_script_values(Environment& environment, ScriptValue& value);

// -- receivers

/// Records that `method` changes the local or a part of it, and reports an immutable local. If the
/// local is the `self` of a method, `caller` is that method, which then changes its receiver too.
void record_mutation(Environment& environment, Local& local, Function* caller,
                     std::string_view method, Span receiver);

/// Reports a change of a `let` or a parameter.
void report_immutable(Environment& environment, Local& local, Diagnostic problem);

/// Revisits `receiver_uses` until a fixed point is reached, and records the calls whose method
/// turned out to change its receiver.
void propagate_receiver_mutations(Environment& environment);

// -- actors

/// Checks the state, hooks, functions and `receive` arms. All signatures must have been resolved.
void check_actor(Environment& environment, Actor& actor, ast::Actor const& syntax,
                 ModuleScope& scope);

/// Warns of the messages that no arm handles, and of the arms that no message reaches.
void check_coverage_of_arms(Environment& environment, Actor& actor, ast::Actor const& syntax,
                            ModuleScope& scope);

// -- supervisors
// Checks supervisors in two passes: first their children, and then their options and code.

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

// -- settings

/// Checks the arguments of `@settings(…)` before each test, and makes a function of each.
void check_test_settings(Environment& environment, Declarations const& declarations);

/// Reports a call of `current()` that is written in the value of a module-level variable or in the
/// default of a setting. The runtime detects indirect calls.
void refuse_early_settings(Environment& environment);

} // namespace janus::semantics
