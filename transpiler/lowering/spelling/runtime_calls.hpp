//! The functions that templates of the runtime and of its libraries call without a namespace.
//! Argument-dependent lookup would let such a call choose a function of the program instead.
//! tests/compiler/names compares the list with the public headers. Pure; any thread.
#pragma once

#include <string_view>

namespace janus::lowering {

/// Returns whether a template may call a function of this name with a value of the program.
bool is_called_by_runtime(std::string_view name);

} // namespace janus::lowering
