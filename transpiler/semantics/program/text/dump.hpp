//! Prints a checked program, for `janusc dump program` and for golden tests. The output resembles
//! Janus, but spells out the types of locals, conversions, suspension and captures. It is
//! deterministic.
#pragma once

#include "semantics/program/program.hpp"

#include <string>
#include <string_view>

namespace janus::semantics {

/// Returns the dump of all modules whose `to_emit` is set, in order.
std::string dump(Program const& program);

/// Formats an expression. `depth` is the indentation level of the line on which the text begins.
/// Later lines of the text contain their full indentation.
std::string dump_expression(Expr const* expression, int depth);

/// Returns the name of an operator, a conversion or an intrinsic in a dump.

std::string_view name_of(BinaryOp op); // as written: "+"
std::string_view name_of(Conversion conversion);
std::string_view name_of(Intrinsic intrinsic);

} // namespace janus::semantics
