//! Lowers the outermost piece of code: a whole body, an initialiser or a guard. `Body` documents
//! the members.
#pragma once

#include "lowering/bodies/part.hpp"

namespace janus::lowering {

class FunctionBodies : BodyPart {
public:
    using BodyPart::BodyPart;

    std::vector<cpp::Stmt> lower(semantics::Expr& body, LocalUsage usage);
    cpp::Expr lower_value(semantics::Expr& value, std::vector<cpp::Stmt>& before);
    cpp::Expr lower_argument(semantics::Expr& value, std::vector<cpp::Stmt>& before);
    cpp::Expr lower_guard(semantics::Expr& value);
    std::vector<cpp::Stmt> lower_guard_with_jump(semantics::Expr& value,
                                                 std::vector<cpp::Stmt> passed);

private:
    void check_stack(semantics::Expr const& body);
};

} // namespace janus::lowering
