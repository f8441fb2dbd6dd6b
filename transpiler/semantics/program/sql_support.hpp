//! Decides which types can be parameters and rows of SQL. The rules match janus/detail/sql.
#pragma once

#include "semantics/program/program.hpp"

#include <optional>
#include <string>

namespace janus::semantics {

/// Returns why a statement cannot take the type as a parameter, or nothing if it can.
std::optional<std::string> why_not_sql_value(TypeRef type);
/// Returns why the type cannot hold a row of a result, or nothing if it can.
std::optional<std::string> why_not_sql_row(TypeTable& types, TypeRef type);

} // namespace janus::semantics
