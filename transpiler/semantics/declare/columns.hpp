//! Reads `@index`, `@unique`, `@column` and `@view`, which expose the state of a grain to queries
//! and to SQL, and declares the struct in which a query returns its results.
#pragma once

#include "semantics/declare/type_reader.hpp"
#include "semantics/environment/environment.hpp"

namespace janus::semantics {

/// Returns whether the annotation is `@index` or `@unique`.
bool declares_index(ast::Annotation const& annotation);

/// Returns whether the annotation is `@index`, `@unique` or `@column`.
bool exposes_field(ast::Annotation const& annotation);

/// Declares `AccountRow`, still without fields, if the grain `Account` exposes a field. Call it
/// after the other names of the scope have been declared, so that it can report a clash.
void declare_row(Environment& environment, Actor& grain, ast::Actor const& syntax,
                 ModuleScope& scope);

/// Reads `@view("accounts")` into the options of the grain.
void read_view_name(Environment& environment, Actor& grain, ast::Annotation const& annotation);

/// Fills in `Actor::columns`, `Actor::indexes` and the fields of `Actor::row`. Call it after the
/// parameters and the annotations of the actor have been resolved.
void resolve_columns(Environment& environment, Actor& actor, ast::Actor const& syntax,
                     TypeContext const& context);

/// Tells the editor what the names in `@index(a, b)` refer to. Call it once the state is known.
void record_indexed_names(Environment& environment, Actor const& grain, ast::Actor const& syntax);

} // namespace janus::semantics
