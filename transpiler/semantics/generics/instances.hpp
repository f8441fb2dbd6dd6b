//! Checks the requirements of a program: first those of each definition as it is written, and then
//! those of each instance of a generic definition that the program uses.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/generics/changing_calls.hpp"

namespace janus::semantics {

/// Reports the requirements that are not met whatever the type parameters stand for. The program
/// may have other errors.
void check_definitions(Environment& environment);

/// Follows every use of a generic definition from the code that names concrete types, through
/// generic callers, impls and modules. Reports a requirement that an instance does not meet at
/// that first use, together with the place that has the requirement.
/// Fills in `Program::type_arguments` and `Module::impl_modules`.
void check_instances(Environment& environment, ChangingCalls const& changing);

} // namespace janus::semantics
