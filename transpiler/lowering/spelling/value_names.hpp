//! Suggests names for the temporaries of generated code. Pure; any thread.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::lowering {

/// Returns a name that says where the value comes from, or else what type it has.
std::string value_name(semantics::Expr const& value);

} // namespace janus::lowering
