//! Infers which methods change their receiver, and checks that such receivers are mutable.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Records that `method` changes the local or a part of it, and reports an immutable local. If the
/// local is the `self` of a method, `caller` is that method, which then changes its receiver too.
void record_mutation(Environment& environment, Local& local, Function* caller,
                     std::string_view method, Span receiver);

/// Reports a change of a `let` or a parameter. Returns true if `--lenient` makes it a `var`
/// instead.
bool report_immutable(Environment& environment, Local& local, Diagnostic problem);

/// Revisits `receiver_uses` until a fixed point is reached, and records the calls whose method
/// turned out to change its receiver.
void propagate_receiver_mutations(Environment& environment);

} // namespace janus::semantics
