//! Creates structs that have no declaration (docs/reference/language/structs-and-enums.md). They
//! arise from literals with an undeclared name, and from anonymous types such as `{ a: T, b: U }`.
#pragma once

#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Declares a struct for the literal in its module. Each field gets its own type parameter, so that
/// different literals may hold different types. Returns null, and declares nothing, if the name may
/// be a mistake for another one or is also used outside such literals.
Struct* declare_record(Environment& environment, ModuleScope& scope, ast::Literal const& literal);

/// Returns the anonymous struct type with these fields; see `is_anonymous`. `span` becomes
/// the location of the struct if no earlier type has these field names.
TypeRef record_type(Environment& environment, std::vector<Field> const& fields, Span span);

} // namespace janus::semantics
