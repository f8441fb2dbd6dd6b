//! Which methods of a trait can be called on a `&dyn` object: those with `self` that neither have
//! type parameters nor speak of `Self`. Pure functions of the program; any thread.
#pragma once

#include "semantics/program/program.hpp"

#include <vector>

namespace janus::semantics {

bool is_dynamic(Function const& method);

/// Those of the trait and of its supertraits, each once, supertraits first.
std::vector<Function*> dynamic_methods(Trait const& trait);

/// Returns whether the type is a `&dyn` of a trait with an `async` method.
bool has_waiting_methods(TypeRef type);

} // namespace janus::semantics
