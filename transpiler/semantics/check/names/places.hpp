//! Checks places, the expressions that can be assigned to, changed by a method, or borrowed with
//! `&mut`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>

namespace janus::semantics {

/// Returns the operand of `&mut e`, or null for other expressions.
ast::Expr const* borrowed_operand(ast::Expr const* expression);

class Places : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Returns the local that contains the place, such as the `a` of `a.b.c`, or null. Sets
    /// `through_list` if the path has an index.
    Local* root_local(Expr* place, bool& through_list) const;
    /// Reports an error unless a method that changes its receiver may change this one.
    void require_place(Expr* receiver, ast::Name method, Span span);
    void record_receiver_use(Function const& method, Expr* receiver);
    /// Returns whether the place can be assigned to, and reports an error if it cannot.
    bool check_assignable(Expr* target, Span span);
    /// Checks the operand of `&mut`, which must be writable and, unless `type` is null, have
    /// exactly that type. Returns the place or an error.
    Expr* borrow(Expr* place, TypeRef type, Span span);
    /// Reads a type. For `&mut T` it returns `T` and sets `reference`.
    TypeRef read_reference(ast::Type const* syntax, bool& reference);
    /// Checks the argument of a `&mut` parameter, which is `&mut place` or the name of a reference.
    Expr* reference_argument(ast::Expr const* written, TypeRef type, std::string_view parameter);
    /// Checks an argument in a call of a function value, whose parameter may be a `&mut` reference.
    Expr* value_argument(ast::Expr const* written, TypeRef type);
    /// Checks `let r = &mut place`. Returns null for any other `let`.
    Stmt* let_reference(ast::Let const& syntax);

private:
    bool is_behind_view(Expr const& place) const;
    Function* method_owning_self(Local const& local) const;
    Expr* referenced_place(ast::Expr const* written, TypeRef type);
};

} // namespace janus::semantics
