//! Checks the literals for numbers, strings, lists, tuples and tables.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Literals : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* integer(ast::IntLiteral const& literal, TypeRef expected);
    Expr* floating(ast::FloatLiteral const& literal, TypeRef expected);
    Expr* string(ast::StringLiteral const& literal);
    Expr* interpolation(ast::Interpolation const& literal);
    /// Returns the type of `made` as a hint for its sibling elements or branches, or null if that
    /// type is not a useful hint.
    TypeRef known_type(Expr const* made) const;
    /// Returns the element type of a list, array or slice, looking through options and results, or
    /// null.
    TypeRef list_element(TypeRef expected);
    Expr* array(ast::Many const& literal, TypeRef expected);
    Expr* array_repeat(ast::ArrayRepeat const& literal, TypeRef expected);
    Expr* tuple(ast::Many const& literal, TypeRef expected);
    Expr* table(ast::Table const& literal, TypeRef expected);
    /// Notes that the tables in this argument become JSON, so that their values may differ in type.
    void mark_json_objects(ast::Expr const* argument);
    /// Reports the character literals whose type nothing in the body has decided.
    /// With `part`, reports only those inside that span.
    void warn_of_numeric_characters(Span part = {});

private:
    Expr* table_key(ast::TableEntry const& entry, TypeRef type, bool may_be_variable);
    Expr* json_member(ast::Expr const* written);
    std::vector<Expr*> untyped_values(ast::Table const& literal);
    Expr* anonymous_struct(ast::Table const& literal, std::vector<Expr*> const& values);
    Expr* table_part(ast::Expr const* written, Struct* kind, TypeRef& key, TypeRef& value);
    Expr* spread_table(MapLiteral* table, std::vector<Spread> const& spreads);
};

} // namespace janus::semantics
