//! Lowers the impls of built-in traits (`impl Ord for …`), with which a type defines how it
//! compares, hashes and prints. They become C++ operators, and functions that the runtime finds by
//! argument-dependent lookup.
#pragma once

#include "lowering/bodies/body.hpp"

#include <vector>

namespace janus::lowering {

/// Returns the functions that forward to the methods of an impl of a built-in trait.
std::vector<cpp::Function> lower_operations(ModuleContext& module, semantics::Impl const& impl);

/// Returns whether one of the methods defines equality for its type.
bool has_custom_equality(std::vector<semantics::Function*> const& methods);
/// Returns whether `==` and `<` compare the numbers of an enum without payloads, because neither an
/// impl nor a C++ header can have replaced them.
bool has_built_in_comparisons(semantics::Variants const& enumeration);

} // namespace janus::lowering
