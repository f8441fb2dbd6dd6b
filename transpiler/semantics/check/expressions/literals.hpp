//! Numbers, text, lists, tuples and tables.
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
    /// The type of `made` as a hint for others that should have the same; null if it is still open.
    TypeRef known_type(Expr const* made) const;
    /// The element type an expected list, array or option of one gives; null if it gives none.
    TypeRef list_element(TypeRef expected);
    Expr* array(ast::Many const& literal, TypeRef expected);
    Expr* array_repeat(ast::ArrayRepeat const& literal, TypeRef expected);
    Expr* tuple(ast::Many const& literal, TypeRef expected);
    Expr* table(ast::Table const& literal, TypeRef expected);

private:
    Expr* table_part(ast::Expr const* written, Struct* kind, TypeRef& key, TypeRef& value);
    Expr* spread_table(MapLiteral* table, std::vector<Spread> const& spreads);
};

} // namespace janus::semantics
