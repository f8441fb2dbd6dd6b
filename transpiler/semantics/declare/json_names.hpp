//! Reads `@json("name")`, which gives a field or a case a different name in JSON.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Sets `json_name` of the fields of a struct, and reports malformed and duplicate names.
void read_json_names(Environment& environment, Struct& structure, ast::Struct const& syntax);

/// Sets `json_name` of the cases and their fields, which must still be parallel to `syntax`.
void read_json_names(Environment& environment, Variants& variants, ast::Variants const& syntax);

} // namespace janus::semantics
