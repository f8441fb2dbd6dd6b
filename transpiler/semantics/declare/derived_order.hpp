//! Checks `impl Ord for Type {}`, which orders values by their fields.
#pragma once

#include "semantics/declare/declarations.hpp"

namespace janus::semantics {

/// Sets `Impl::derives_order`, and reports a type whose order cannot be derived.
void derive_orders(Environment& environment, Declarations const& declarations);

} // namespace janus::semantics
