//! Substitutes type arguments for type parameters.
#pragma once

#include "semantics/program/type.hpp"

#include <functional>
#include <unordered_map>
#include <vector>

namespace janus::semantics {

/// Maps the identity of a type parameter, its `Type::number`, to its argument.
using Substitution = std::unordered_map<std::uint64_t, TypeRef>;

/// Returns the type with `rebuild` applied to each of its direct arguments.
TypeRef rebuild_arguments(TypeTable& types, TypeRef type,
                          std::function<TypeRef(TypeRef)> const& rebuild);
/// Returns the substitution for the type parameters of `trait`, a type of kind `dyn`.
Substitution trait_arguments(TypeRef trait);
/// Returns the type with the parameters in `substitution` replaced, at any depth.
TypeRef substitute(TypeTable& types, TypeRef type, Substitution const& substitution);
/// Adds to `found` what the type parameters in `pattern` stand for in `type`, which has its shape.
void bind_parameters(TypeRef pattern, TypeRef type, Substitution& found);
/// Appends the type parameters that occur in `type` and are not in `found` yet, from left to right.
void collect_parameters(TypeRef type, std::vector<TypeRef>& found);

} // namespace janus::semantics
