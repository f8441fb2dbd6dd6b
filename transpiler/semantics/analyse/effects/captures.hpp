//! Finds the variables that closures capture from the functions around them.
//!
//! The pass fills in `Closure::captures`, in the order of first use, and `Closure::kept`. A local
//! that is captured and also changed after its initialisation is marked to live in a cell, which
//! the closure shares with its function. Other locals are copied when the closure is created,
//! except for a method's `self`, which a closure may borrow.
//!
//! The state and the parameters of an actor are not captured, because closures reach them through
//! the actor. A nested function may call itself without capturing itself. Whatever a closure
//! captures, the closures around it capture too. Not thread-safe for one program.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"
#include "semantics/program/walk.hpp"

namespace janus::semantics {

/// Runs the pass. Reports S6001 for a closure that may outlive a `&mut` reference that it uses.
void find_captures(Selection const& selection, diagnostics::Diagnostics& diagnostics);

/// Returns whether argument `at` is a callback that the library does not keep after the call.
bool is_borrowed(Call const& call, std::size_t at);

} // namespace janus::semantics
