//! Checks member access, indexing and slicing: `point.x`, `pair.0`, `list[i]` and `text[a..<b]`.
#pragma once

#include "semantics/check/body/part.hpp"

namespace janus::semantics {

class Members : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* member(ast::Member const& expression, TypeRef expected);
    /// Records for an editor which module or actor precedes the dot, if one does.
    void record_base(ast::Member const& expression);
    Expr* member_of_value(Expr* base, ast::Name name, Span span);
    /// Returns the type of a field, with the type arguments of `owner` substituted.
    TypeRef field_type(TypeRef owner, Field const& field);
    /// Returns whether the field is private to another file.
    bool is_hidden(TypeRef owner, Field const& field) const;
    /// Records that the source names a field, and reports a hidden one.
    void use_field(TypeRef owner, Field const& field, Span name);
    /// Reports a hidden field.
    void require_visible(TypeRef owner, Field const& field, Span use);
    Expr* tuple_index(ast::TupleIndex const& expression);
    /// Reports an unknown member. `call` is the span of the whole call, if the member is called.
    Expr* no_member(Expr* base, ast::Name name, Span call = {});
    Expr* index(ast::Index const& expression, TypeRef expected);
    /// Returns an array's length as a constant. The array expression is evaluated only if it may
    /// have side effects.
    Expr* array_length(Expr* array, Span span);
    /// Converts an array that receives a library method to a slice if the method changes it, and to
    /// a list otherwise. Returns other receivers unchanged.
    Expr* elements_of(Expr* array, Function const& method, Span span);
    /// Makes the value of `let part = xs[a..b]` a view if `xs` is a local `var`, as if its type had
    /// been written as `[]T`.
    void as_view(Expr* value);
    /// Makes `list[a..<b]` a view if the method changes it, so that `sort()` changes the list.
    /// Returns whether it has done so.
    bool view_if_mutated(Expr& receiver, std::string_view method);

private:
    void suggest_member(Diagnostic& problem, Expr const& base, ast::Name name, bool is_method,
                        Span call);
    Expr* element_of(Expr* base, ast::TupleIndex const& expression);
    Expr* index_of(Expr* base, ast::Index const& expression, TypeRef expected);
    Expr* slice_with_step(Expr* part, ast::Expr const* step);
    Expr* slice(Slice slice, TypeRef expected);
};

} // namespace janus::semantics
