//! Rebuilding types: the same type with other arguments, and a generic type with its parameters
//! replaced.
#pragma once

#include "semantics/program/type.hpp"

#include <functional>
#include <unordered_map>
#include <vector>

namespace janus::semantics {

/// From the identity of a type parameter to what stands for it.
using Substitution = std::unordered_map<std::uint64_t, TypeRef>;

TypeRef rebuild_arguments(TypeTable& types, TypeRef type,
                          std::function<TypeRef(TypeRef)> const& rebuild);
/// The arguments of a trait in a type of kind dyn.
Substitution trait_arguments(TypeRef trait);
TypeRef substitute(TypeTable& types, TypeRef type, Substitution const& substitution);
/// Adds to `found` what the type parameters in `pattern` stand for in `type`, which has its shape.
void bind_parameters(TypeRef pattern, TypeRef type, Substitution& found);
/// Appends the type parameters that occur in `type` and are not in `found` yet, from left to right.
void collect_parameters(TypeRef type, std::vector<TypeRef>& found);

} // namespace janus::semantics
