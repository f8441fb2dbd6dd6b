//! Checks the closures `|x| …` and `fn (x) do … end`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <functional>
#include <vector>

namespace janus::semantics {

class Closures : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* closure(ast::Closure const& expression, TypeRef expected);
    /// Makes a closure without parameters, whose body is the expression that `check_value` returns.
    Expr* closure_around(Span span, std::function<Expr*()> const& check_value);

private:
    Function& add_closure(Span span);
    TypeRef closure_result(Frame const& frame, Expr*& body, bool known);
    std::vector<Stmt*> closure_parameters(Function& function, ast::Closure const& expression,
                                          TypeRef wanted);
};

} // namespace janus::semantics
