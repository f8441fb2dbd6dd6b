//! Checks `if` and `match`: their conditions, and the common type of their branches.
#pragma once

#include "semantics/check/body/part.hpp"

#include <vector>

namespace janus::semantics {

class Branches : public BodyPart {
public:
    using BodyPart::BodyPart;

    /// Converts all branches to one type, which is `expected` if given and otherwise their common
    /// type. Stores that type in `type`.
    void unify_branches(std::vector<Expr**> const& branches, Want want, TypeRef& type,
                        TypeRef expected);
    /// Checks the head of an `if` or a `while`. Appends what must run first to `before`.
    Expr* condition(ast::Condition const& syntax, Pattern*& pattern, std::vector<Stmt*>& before);
    Expr* if_(ast::If const& expression, Want want, TypeRef expected);
    Expr* match(ast::Match const& expression, Want want, TypeRef expected);
    void check_exhaustive(Match& match, Want want);
};

} // namespace janus::semantics
