//! Checks the values of enums, messages and errors, such as `.Red` and `Shape.Circle { … }`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>

namespace janus::semantics {

class Cases : public BodyPart {
public:
    using BodyPart::BodyPart;

    Case const* find_case(TypeRef type, std::string_view name) const;
    /// Finds a case as the source names it, and records the name for an editor.
    Case const* named_case(TypeRef type, ast::Name name);
    /// Returns the variants type in `expected`, looking through options and results, or null.
    TypeRef variants_of_expected(TypeRef expected) const;
    /// Checks a case that is written without a payload. With `reply_is_optional` its `Reply` field
    /// may be missing, because `ask` fills it in.
    Expr* bare_case(TypeRef type, Case const& case_, Span span, bool reply_is_optional);
    /// Checks a case that is named as a value. One with a payload is the function that makes it,
    /// if a function may be meant.
    Expr* case_or_function(TypeRef type, Case const& case_, Span span, TypeRef expected);
    /// Returns the variants type that the expected function returns, or null.
    TypeRef variants_of_result(TypeRef expected);
    /// Checks `Type.variants()`. Returns null for another name, or for a type without cases.
    Expr* all_cases(TypeRef type, ast::Name name, Span span);
    Expr* case_with_fields(TypeRef type, Case const& case_, ast::List<ast::FieldInit> fields,
                           Span span, bool reply_is_optional);
    /// Checks a case whose payload is in parentheses, such as `Num(5)` or `.size(r)`.
    Expr* case_with_arguments(TypeRef type, Case const& case_, CallArguments const& arguments,
                              bool reply_is_optional);
    Expr* enum_literal(ast::Literal const& literal, TypeRef expected);
    Expr* unknown_case(TypeRef type, ast::Name name);
};

} // namespace janus::semantics
