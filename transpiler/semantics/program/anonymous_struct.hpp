//! An anonymous struct such as `{ id: i64, name: String }` belongs to no module. A program has one
//! generic struct for each list of field names, and the types of the fields are its arguments. Two
//! modules therefore agree on the type without knowing of each other, as they do for a tuple.
#pragma once

#include "semantics/program/program.hpp"

namespace janus::semantics {

inline bool is_anonymous(Struct const& structure)
{
    return structure.implied && !structure.module;
}

inline bool is_anonymous_struct(TypeRef type)
{
    return type->kind == TypeKind::structure && is_anonymous(*type->structure);
}

} // namespace janus::semantics
