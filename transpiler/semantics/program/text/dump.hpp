//! Prints a checked program, for `janusc dump program` and for golden tests. The output resembles
//! Janus, but spells out the types of locals, conversions, suspension and captures. It is
//! deterministic.
#pragma once

#include "semantics/program/program.hpp"

#include <string>

namespace janus::semantics {

/// Returns the dump of all modules whose `to_emit` is set, in order.
std::string dump(Program const& program);

} // namespace janus::semantics
