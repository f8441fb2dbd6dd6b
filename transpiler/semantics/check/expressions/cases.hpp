//! Values of enums, messages and errors: `.Red`, `Shape.Circle { … }`, `Some(x)`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>

namespace janus::semantics {

class Cases : public BodyPart {
public:
    using BodyPart::BodyPart;

    Case const* find_case(TypeRef type, std::string_view name) const;
    /// The variants type a place wants, looking through options and results; null if it wants none.
    TypeRef variants_of_expected(TypeRef expected) const;
    /// A case without payload, as written alone. Fields that only a Reply has may be filled in by
    /// `ask`.
    Expr* bare_case(TypeRef type, Case const& case_, Span span, bool reply_is_optional);
    Expr* case_with_fields(TypeRef type, Case const& case_, ast::List<ast::FieldInit> fields,
                           Span span, bool reply_is_optional);
    /// `Num(5)`, `.size(r)`, and named payloads written with parentheses.
    Expr* case_with_arguments(TypeRef type, Case const& case_, CallArguments const& arguments,
                              bool reply_is_optional);
    Expr* enum_literal(ast::Literal const& literal, TypeRef expected);
    Expr* unknown_case(TypeRef type, ast::Name name);
};

} // namespace janus::semantics
