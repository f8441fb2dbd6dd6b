#include "semantics/program/leaves.hpp"

#include "semantics/program/walk.hpp"

namespace janus::semantics {

bool leaves(Expr& expression)
{
    return any_node(expression, [](Expr& node) {
        return node.kind == ExprKind::return_ || node.kind == ExprKind::propagate ||
               node.kind == ExprKind::break_ || node.kind == ExprKind::continue_;
    });
}

} // namespace janus::semantics
