//! Reads `@index`, `@column` and `@view`, which expose the state of a grain to queries and to SQL,
//! and declares the struct in which a query returns its results.
#pragma once

#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns whether the annotation is `@index` or `@column`.
bool exposes_field(ast::Annotation const& annotation);

/// Declares `AccountRow`, still without fields, if the grain `Account` exposes a field. Call it
/// after the other names of the scope have been declared, so that it can report a clash.
void declare_row(Environment& environment, Actor& grain, ast::Actor const& syntax,
                 ModuleScope& scope);

/// Reads `@view("accounts")` into the options of the grain.
void read_view_name(Environment& environment, Actor& grain, ast::Annotation const& annotation);

/// Fills in `Actor::columns` and the fields of `Actor::row`. Call it after the parameters and the
/// annotations of the actor have been resolved.
void resolve_columns(Environment& environment, Actor& actor, ast::Actor const& syntax,
                     TypeContext const& context);

} // namespace janus::semantics
