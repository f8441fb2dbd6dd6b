//! Decides which methods of a trait can be called on a `&dyn` object. These functions are pure.
#pragma once

#include "semantics/program/program.hpp"

#include <vector>

namespace janus::semantics {

/// Returns whether the method takes `self`, has no type parameters and does not mention `Self`.
bool is_dynamic(Function const& method);

/// Returns the dynamic methods of the trait and its supertraits, each once, supertraits first.
std::vector<Function*> dynamic_methods(Trait const& trait);

/// Returns whether the type is a `&dyn` of a trait with an `async` method.
bool has_waiting_methods(TypeRef type);

} // namespace janus::semantics
