//! Checks the closures `|x| …` and `fn (x) do … end`.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Closures : public BodyPart {
public:
    using BodyPart::BodyPart;

    Expr* closure(ast::Closure const& expression, TypeRef expected);

private:
    TypeRef closure_result(Frame const& frame, Expr*& body, bool known);
    std::vector<Stmt*> closure_parameters(Function& function, ast::Closure const& expression,
                                          TypeRef wanted);
};

} // namespace janus::semantics
