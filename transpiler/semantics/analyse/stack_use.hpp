//! Rejects values that could overflow the stack between two of its checks, which would end the
//! process. The sizes are estimates, for which the runtime's reserve (seams/thread_stack.cpp) has a
//! margin. Whole chains of calls are limited, because a C++ compiler may inline one into one frame.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/analyse/effects/recursion.hpp"

namespace janus::semantics {

/// Reports S2050 for each value and each chain of calls that is too large. The program must be free
/// of errors.
void check_stack_use(Program& program, CallGraph const& calls,
                     diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
