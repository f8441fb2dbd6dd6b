//! Says what a translation must expect of Janus code that it cannot see. Unless the program is
//! whole, its importers may add impls, function values and type arguments. Analyses ask here
//! instead of treating an empty list of those as a proof. The few things that unseen code is
//! assumed not to do are verified by each importer; see analyse/import_assumptions.hpp. Pure; any
//! thread.
#pragma once

#include "semantics/program/program.hpp"

#include <functional>

namespace janus::semantics {

/// Returns whether the code may call a function value, an impl or a field's default that the
/// program does not contain. Such a call has the effect `unknown`.
bool may_run_unseen_code(Program const& program, Accesses const& code);

/// Returns what an unseen impl of the trait's method may do to its arguments and to variables. The
/// result is empty for a whole program.
Accesses accesses_of_unseen_impl(Program const& program, Function const& method);

/// Returns whether the type is a type parameter that may stand for a type that passes the test. An
/// unseen type passes every test. The test must be false for numbers.
bool may_stand_for(Program const& program, TypeRef type, std::function<bool(TypeRef)> const& test);

} // namespace janus::semantics
