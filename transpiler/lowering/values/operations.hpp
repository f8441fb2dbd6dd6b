//! How a type of the program compares, hashes and prints if it says so itself (`impl Ord for …`):
//! as C++ operators and as the functions the runtime looks for beside a type. Used by one thread.
#pragma once

#include "lowering/bodies/body.hpp"

#include <vector>

namespace janus::lowering {

/// The functions that hand on to the methods of an impl of a built-in trait.
std::vector<cpp::Function> lower_operations(ModuleContext& module, semantics::Impl const& impl);

/// Whether one of a type's methods says when two of its values are equal.
bool has_custom_equality(std::vector<semantics::Function*> const& methods);

} // namespace janus::lowering
