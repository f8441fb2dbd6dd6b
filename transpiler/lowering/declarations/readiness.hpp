//! Decides when the node of a program begins to serve. See docs/guides/node-lifecycle.md.
#pragma once

#include <string_view>

#include "semantics/program/program.hpp"

namespace janus::lowering {

/// Returns the name of the program's `janus::Readiness`, or an empty string for the default.
std::string_view readiness_of(semantics::Program const& program, semantics::Function const& main);

} // namespace janus::lowering
