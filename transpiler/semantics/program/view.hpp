//! Describes the columns that a grain exposes, in the terms of the runtime's `grain_view.hpp`.
#pragma once

#include "semantics/program/program.hpp"

#include <string_view>
#include <vector>

namespace janus::semantics {

struct ViewColumn {
    std::string_view name;
    std::string_view type;  // the name of a `janus::ColumnType`
    std::string_view role;  // "key", "plain", or "indexed" for a field that is in some index
    std::int64_t since = 1; // the last revision whose schema migration may change the value
    std::uint32_t origin = 0;
    std::uint32_t stored_as = 0;
};

/// Returns whether a field of this type may have `@index` or `@column`.
bool is_column_type(TypeRef type);

/// Returns the type of a field of the grain's rows, which must exist.
TypeRef type_of_column(Actor const& grain, std::string_view name);

/// Returns the last revision whose schema migration may change the field, or else 1. A step
/// that the grain lacks may have changed any field.
std::int64_t last_revision_changing(Actor const& grain, std::string_view field);

/// Returns the parts of the key followed by the exposed fields, or nothing if no field is exposed.
std::vector<ViewColumn> view_columns(Actor const& grain);

} // namespace janus::semantics
