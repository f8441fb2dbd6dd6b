//! Derives from the code of a program when its node is ready to serve.
#pragma once

#include <string_view>

#include "semantics/program/program.hpp"

namespace janus::lowering {

/// Returns the name of the `janus::Readiness` that decides when the program's node begins to serve,
/// or an empty string for the default. See docs/guides/node-lifecycle.md.
std::string_view readiness_of(semantics::Program const& program, semantics::Function const& main);

} // namespace janus::lowering
