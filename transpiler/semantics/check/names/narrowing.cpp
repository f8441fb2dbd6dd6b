#include "semantics/check/names/narrowing.hpp"

#include "semantics/check/body/parts.hpp"

#include <fmt/format.h>
#include <utility>

namespace janus::semantics {

namespace {

/// A syntax error counts as null, because it was most likely a misspelling such as `x != nil`.
bool is_null(ast::Expr const& expression)
{
    return expression.kind == ast::ExprKind::null_literal ||
           expression.kind == ast::ExprKind::error;
}

/// Returns the name that `x == null` or `null != x` tests, or null.
ast::NameExpr const* tested_name(ast::Binary const& test)
{
    ast::Expr const* left = ast::without_parentheses(test.left);
    ast::Expr const* right = ast::without_parentheses(test.right);
    if (is_null(*left)) {
        std::swap(left, right);
    }
    return is_null(*right) ? ast::get_if<ast::NameExpr>(left) : nullptr;
}

} // namespace

void Narrowing::apply_null_tests(ast::Expr const* condition, bool holds)
{
    condition = ast::without_parentheses(condition);
    if (auto const* negation = ast::get_if<ast::Unary>(condition);
        negation && negation->op == ast::UnaryOp::not_) {
        return apply_null_tests(negation->operand, !holds);
    }
    auto const* test = ast::get_if<ast::Binary>(condition);
    if (!test) {
        return;
    }
    if (test->op == (holds ? ast::BinaryOp::and_ : ast::BinaryOp::or_)) {
        apply_null_tests(test->left, holds);
        apply_null_tests(test->right, holds);
    }
    if (test->op != (holds ? ast::BinaryOp::not_equal : ast::BinaryOp::equal)) {
        return;
    }
    ast::NameExpr const* name = tested_name(*test);
    Local* local = name ? find_local(name->name.text) : nullptr;
    bool const own = local && !local->reference && local->kind != LocalKind::state;
    if (local && (own || !local->mutable_) && resolve(local->type)->kind == TypeKind::option) {
        body_.null_tests.record_non_null(local);
    }
}

Expr* Narrowing::as_declared(Expr* value) const
{
    if (value->kind != ExprKind::call || value->is_borrowed_name) {
        return value;
    }
    auto const& call = as<Call>(*value);
    // The `unwrap` that named_local() inserts has the same span as its operand, unlike a written
    // one.
    bool const tested = call.function->kind == FunctionKind::builtin &&
                        call.function->name == "unwrap" && call.arguments.size() == 1 &&
                        call.arguments[0]->kind == ExprKind::local &&
                        call.arguments[0]->span == call.span &&
                        resolve(call.arguments[0]->type)->kind == TypeKind::option;
    return tested ? call.arguments[0] : value;
}

bool Narrowing::of_outer_function(Local const* local) const
{
    if (body_.frames.empty() || !body_.frames.back()->closure) {
        return false;
    }
    std::vector<Local*> const& all = body_.scopes.all();
    for (std::size_t at = body_.frames.back()->outer_locals; at < all.size(); ++at) {
        if (all[at] == local) {
            return false;
        }
    }
    return true;
}

void Narrowing::forget_null_test(Expr const& place)
{
    if (place.kind != ExprKind::local) {
        return;
    }
    Local const* local = as<LocalRef>(place).local;
    if (of_outer_function(local)) {
        body_.null_tests.share(local);
    }
    body_.null_tests.invalidate(local, place.span, "it is changed here");
}

void Narrowing::explain_null(Diagnostic& problem, Expr const* value) const
{
    if (value->kind != ExprKind::local || resolve(value->type)->kind != TypeKind::option) {
        return;
    }
    Local const* local = as<LocalRef>(*value).local;
    if (NullTests::Test const* test = body_.null_tests.invalidated_test(local)) {
        problem.at(test->span,
                   fmt::format("`{}` was tested against null, but {}", local->name, test->reason));
    } else if (body_.null_tests.shared(local)) {
        problem.note(fmt::format("`{}` may be changed through a closure or a reference, so a null "
                                 "test does not unwrap it",
                                 local->name));
    }
}

} // namespace janus::semantics
