//! Parts of values: `point.x`, `pair.0`, `list[i]`, `text[a..<b]`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Members : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* member(ast::Member const& expression, TypeRef expected);
    Expr* member_of_value(Expr* base, ast::Name name, Span span);
    /// The type of a field of a generic struct or variants, with the arguments `owner` gives.
    TypeRef field_type(TypeRef owner, Field const& field);
    Expr* tuple_index(ast::TupleIndex const& expression);
    Expr* no_member(Expr* base, ast::Name name);
    Expr* index(ast::Index const& expression, TypeRef expected);
    /// The type says it; the array is only evaluated if that does something.
    Expr* array_length(Expr* array, Span span);
    /// The receiver of a method of an array: the array itself, if the method changes it, else a
    /// list.
    Expr* elements_of(Expr* array, Function const& method, Span span);
    /// `let part = xs[a..b]` of a `var` is a view, as it is where `[]T` is written.
    void as_view(Expr* value);
    /// Makes `list[a..<b]` a view if the method changes it, so that `sort()` changes the list.
    /// Returns whether it has done so.
    bool view_if_mutated(Expr& receiver, std::string_view method);

private:
    Expr* element_of(Expr* base, ast::TupleIndex const& expression);
    Expr* index_of(Expr* base, ast::Index const& expression, TypeRef expected);
    Expr* slice_with_step(Expr* part, ast::Expr const* step);
    Expr* slice(Slice slice, TypeRef expected);
};

} // namespace janus::semantics
