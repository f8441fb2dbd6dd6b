//! Which methods change what they are called on, and what that asks of the place.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// A method changes the local, or a part of it; `caller` is the method whose `self` that is.
void record_mutation(Environment& environment, Local& local, Function* caller,
                     std::string_view method, Span receiver);

/// Reports a change of a `let` or parameter. True if `--lenient` makes it a `var` instead.
bool report_immutable(Environment& environment, Local& local, Diagnostic problem);

/// Says what the methods noted as `receiver_uses` change after all.
void propagate_receiver_mutations(Environment& environment);

} // namespace janus::semantics
