//! The rules for the built-in traits and for trait objects. `satisfies` and `methods_of`, which
//! most of the checker needs, are declared in environment.hpp.
#pragma once

#include "semantics/environment/environment.hpp"

#include <vector>

namespace janus::semantics {

// -- built-in traits
// Implementations of `Eq`, `Ord`, `Hash` and `Display` for the program's own types. C++
// and the runtime use these operations wherever a value goes, so they must be implemented next to
// the type.

/// Returns whether the prelude declares the trait.
bool is_built_in(Trait const& trait);

/// Returns the method with which `type` implements the built-in `trait`, or null if it has none.
Function const* own_operation(Environment const& environment, TypeRef type, Trait const* trait);

/// Returns advice on how the type could satisfy the built-in trait, or an empty string.
std::string missing_impl(Environment const& environment, TypeRef type, Trait const* trait);

/// Checks an impl of a built-in trait. It must be in the module of its type, and cover all type
/// arguments of that type. Reports an error and returns false otherwise.
bool check_built_in_impl(Environment& environment, Impl const& impl, Module const* module,
                         Span span);

/// Returns the `impl Ord` that orders values of the type by their fields, or null.
Impl const* derived_order(Environment const& environment, TypeRef type);

// -- trait objects
// Decides which methods of a trait can be called on a `&dyn` object.

/// Returns whether the method takes `self`, has no type parameters and does not mention `Self`.
bool is_dynamic(Function const& method);

/// Returns the dynamic methods of the trait and its supertraits, each once, supertraits first.
std::vector<Function*> dynamic_methods(Trait const& trait);

/// Returns whether the type is a `&dyn` of a trait with an `async` method.
bool has_waiting_methods(TypeRef type);

} // namespace janus::semantics
