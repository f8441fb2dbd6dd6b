//! Checks the operators that propagate or handle errors and nulls: `?`, `try`, `catch`, `.?` and
//! `?.`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <functional>

namespace janus::semantics {

class Errors : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* propagate(ast::Wrapped const& expression);
    /// Applies `?` to an operand that is already checked.
    Expr* propagated(Expr* operand, Span span);
    Expr* unwrap(ast::Wrapped const& expression);
    Expr* catch_(ast::Catch const& expression, Want want, TypeRef expected);
    /// Checks `x?.f`, `x?.f(…)` or `x?.[i]`. `rest` checks the part after `?.`, given the unwrapped
    /// value.
    Expr* inside_option(ast::Expr const& base, Span span, std::function<Expr*(Expr*)> const& rest);
    Expr* option_member(ast::Member const& expression);

private:
    TypeRef optional(TypeRef type);
    Expr* chain(Expr* option, Span base, Span span, std::function<Expr*(Expr*)> const& rest);
};

} // namespace janus::semantics
