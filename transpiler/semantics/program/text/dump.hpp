//! Prints a checked program, for `janusc dump program` and for golden tests. The output resembles
//! Janus, but spells out the types of locals, conversions, suspension and captures. It is
//! deterministic.
#pragma once

#include "semantics/program/expression.hpp"
#include "semantics/program/program.hpp"

#include <string>
#include <string_view>

namespace janus::semantics {

/// Returns the dump of all modules whose `to_emit` is set, in order.
std::string dump(Program const& program);

// -- parts of a program
// `depth` is the indentation level of the line on which the text begins. Later lines of the text
// contain their full indentation.

/// Formats a type, or returns `?` if the checker has not assigned one.
std::string dump_type(TypeRef type);
std::string dump_expression(Expr const* expression, int depth);
std::string dump_statement(Stmt const& statement, int depth);
std::string dump_pattern(Pattern const* pattern);

/// Formats a local as `name: T`, `var name: T` or `shared var name: T`.
std::string dump_local(Local const& local);
std::string dump_function_name(Function const& function);
/// Formats the parameters as `(a: i64, b: String = "x")`.
std::string dump_parameters(Function const& function, int depth);
std::string dump_indentation(int depth);

// -- names of operations
// The names of operators, conversions and intrinsics in dumps. Constant; any thread.

std::string_view name_of(BinaryOp op); // as written: "+"
std::string_view name_of(Conversion conversion);
std::string_view name_of(Intrinsic intrinsic);

} // namespace janus::semantics
