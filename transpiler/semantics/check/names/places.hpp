//! Places: they can be assigned to, changed by a method, or borrowed with `&mut`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <string_view>

namespace janus::semantics {

class Places : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// The local a place is part of: `a` of `a.b.c`; null if the expression is no place.
    Local* root_local(Expr* place, bool& through_list) const;
    /// A method that changes its receiver needs a `var` to change.
    void require_place(Expr* receiver, ast::Name method, Span span);
    void record_receiver_use(Function const& method, Expr* receiver);
    /// Reports if the place cannot be written; false then.
    bool check_assignable(Expr* target, Span span);
    /// `&mut T` is T, and `reference` is set.
    TypeRef read_reference(ast::Type const* syntax, bool& reference);
    /// The argument of a `&mut` parameter: `&mut place`, or a name that is such a reference itself.
    Expr* reference_argument(ast::Expr const* written, TypeRef type, std::string_view parameter);
    /// The argument of a function value.
    Expr* value_argument(ast::Expr const* written, TypeRef type);
    /// `let r = &mut place`: null if it is no such `let`.
    Stmt* let_reference(ast::Let const& syntax);

private:
    bool is_behind_view(Expr const& place) const;
    Function* method_owning_self(Local const& local) const;
    Expr* referenced_place(ast::Expr const* written, TypeRef type);
};

} // namespace janus::semantics
