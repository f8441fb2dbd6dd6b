//! Finds the requirements of the definitions in a checked program. This is the one list of the
//! constructs that need something of a type.
#pragma once

#include "semantics/environment/environment.hpp"
#include "semantics/generics/requirement.hpp"

#include <vector>

namespace janus::semantics {

/// Returns the requirements of a declaration. Returns nothing for a method of a trait, and for a
/// declaration of the prelude that is not generic. `dropped` includes the values that it drops.
std::optional<Definition> collect_requirements(Environment& environment, Owner owner,
                                               std::span<DroppedValue const> dropped);

/// Returns the type parameters that the function can mention: those of the type or the actor
/// around it, then its own.
std::vector<TypeRef> parameters_of(Function const& function);

/// Returns the requirement that `function` is used with `own` as its own type arguments and, if it
/// is a method, with `owner` as `Self`.
Requirement instance_of(Function const& function, TypeRef owner, std::span<TypeRef const> own,
                        Span span);

} // namespace janus::semantics
