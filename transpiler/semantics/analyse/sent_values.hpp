//! Checks the values that leave an actor in expressions: state tagged Local.Exclusive may not, and
//! a generic actor may only be started for types that can be sent. Both are S3002.
#pragma once

#include "diagnostics/diagnostics.hpp"
#include "semantics/program/program.hpp"

#include <string_view>

namespace janus::semantics {

/// Whether this is that method of a type of the runtime: `Reply`, `send`.
bool is_runtime_method(Function const& function, std::string_view type, std::string_view name);

void check_sent_values(Program& program, diagnostics::Diagnostics& diagnostics);

} // namespace janus::semantics
