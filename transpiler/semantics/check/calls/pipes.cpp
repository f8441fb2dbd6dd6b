// Checks pipelines by rewriting `x |> f(a)` to `f(x, a)`.
#include "semantics/check/calls/calls.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

/// Moves the pipe inside the operator that wraps its step, so that `x |> f?` becomes `(x |> f)?`.
template <class Around>
static ast::Expr* wrap_pipe(Environment& environment, ast::Pipe const& expression)
{
    auto* made = environment.make<Around>();
    *made = static_cast<Around const&>(*expression.right);
    auto* inner = environment.make<ast::Pipe>();
    *inner = expression;
    inner->right = made->operand;
    made->operand = inner;
    return made;
}

Expr* Calls::pipe(ast::Pipe const& expression, TypeRef expected)
{
    // In `x |> f?` and `x |> f catch 0`, the operator applies to the result of `f(x)`.
    switch (expression.right->kind) {
    case ast::ExprKind::catch_:
        return check(wrap_pipe<ast::Catch>(environment_, expression), expected);
    case ast::ExprKind::cast:
        return check(wrap_pipe<ast::Cast>(environment_, expression), expected);
    case ast::ExprKind::try_:
    case ast::ExprKind::propagate:
    case ast::ExprKind::unwrap:
    case ast::ExprKind::await:
        return check(wrap_pipe<ast::Wrapped>(environment_, expression), expected);
    default:
        break;
    }
    // In `x |> f`, `x |> f(a)`, `x |> f(a, __)` and `x |> .m(a)`, the left side becomes an
    // argument.
    ast::Argument piped;
    piped.value = expression.left;
    std::vector<ast::Argument> arguments;
    ast::Call made;
    made.kind = ast::ExprKind::call;
    made.span = expression.span;
    auto const* call = ast::get_if<ast::Call>(expression.right);
    if (!call && expression.right->kind == ast::ExprKind::enum_literal) {
        auto* member = environment_.make<ast::Member>();
        member->kind = ast::ExprKind::member;
        member->span = expression.right->span;
        member->base = expression.left;
        member->name = ast::as<ast::Literal>(*expression.right).path[0];
        return check(member, expected);
    }
    if (!call) {
        made.callee = expression.right;
        arguments.push_back(piped);
    } else {
        made.callee = call->callee;
        int holes = 0;
        for (ast::Argument const& argument : call->arguments) {
            auto const* name = ast::get_if<ast::NameExpr>(argument.value);
            bool const hole = name && name->name.text == "__";
            holes += hole ? 1 : 0;
            arguments.push_back(argument);
            if (hole) {
                arguments.back().value = expression.left;
            }
        }
        if (holes > 1) {
            return fail(Diagnostic{Code::P0012, expression.span,
                                   "a pipeline step can have only one placeholder `__`"});
        }
        if (call->callee->kind == ast::ExprKind::enum_literal && holes == 0) {
            auto const& method = ast::as<ast::Literal>(*call->callee);
            auto* member = environment_.make<ast::Member>();
            member->kind = ast::ExprKind::member;
            member->span = call->callee->span;
            member->base = expression.left;
            member->name = method.path[0];
            made.callee = member;
        } else if (holes == 0) {
            arguments.insert(arguments.begin(), piped);
        }
    }
    made.arguments = list(arguments);
    // The call is copied into the arena, because nodes may point to its arguments.
    auto* kept = environment_.make<ast::Call>();
    *kept = made;
    return check(kept, expected);
}

} // namespace janus::semantics
