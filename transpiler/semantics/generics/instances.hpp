//! Checks the requirements of a program: first those of each definition as it is written, and then
//! those of each instance of a generic definition that the program uses.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/generics/changing_calls.hpp"

namespace janus::semantics {

/// Reports the requirements that are not met whatever the type parameters stand for. It removes
/// them from the definition, together with those that need no further check.
void check_definition(Environment& environment, Definition& definition);

using Definitions = std::unordered_map<Entity const*, Definition>;

/// The instances that the code of one module needs.
struct Instances {
    std::vector<std::pair<TypeRef, TypeRef>> type_arguments; ///< See `Program::type_arguments`.
    std::vector<GenericInstance> all;
};

/// Follows every use of a generic definition from the code of `roots` that names concrete types,
/// through generic callers, impls and modules. Reports a requirement that an instance does not meet
/// at that first use, together with the place that has the requirement. All roots belong to one
/// module, whose `impl_modules` are filled in.
Instances check_instances(Environment& environment, ChangingCalls const& changing,
                          Definitions const& definitions, std::span<Entity const* const> roots);

} // namespace janus::semantics
