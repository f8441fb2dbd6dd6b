#include "lowering/bodies/body.hpp"

#include <algorithm>

namespace janus::lowering {

using namespace semantics;

static bool awaits(std::vector<cpp::Stmt> const& statements)
{
    return std::any_of(statements.begin(), statements.end(), [](cpp::Stmt const& statement) {
        bool const here =
            statement.keyword == "co_return" || (statement.value.kind == cpp::ExprKind::prefix &&
                                                 statement.value.text.starts_with("co_await"));
        return here || awaits(statement.first) || awaits(statement.body) ||
               awaits(statement.otherwise) ||
               std::any_of(statement.cases.begin(), statement.cases.end(),
                           [](cpp::SwitchCase const& one) { return awaits(one.body); });
    });
}

/// A coroutine checks at its calls instead; see `Calls::task_type`.
void FunctionBodies::check_stack(Expr const& body)
{
    auto const& recursive = module_.program.recursion.bodies;
    auto const found = recursive.find(&body);
    if (found == recursive.end() || shape_.coroutine) {
        return;
    }
    body_.pending.span = found->second;
    cpp::Stmt check = cpp::declare("janus::StackCheck const", names_.make("stack_check"));
    check.braced = true;
    add(std::move(check));
}

std::vector<cpp::Stmt> FunctionBodies::lower(Expr& body, LocalUsage usage)
{
    Stmts statements;
    body_.out = &statements;
    parts_.moves.analyse(body);
    body_.usage = std::move(usage);
    check_stack(body);
    parts_.loops.begin_turn(body);
    bool const counts =
        std::any_of(body_.usage.bound.begin(), body_.usage.bound.end(), [](Local const* local) {
            return is_integer(local->type) && integer_bits(local->type) == 64;
        });
    if (counts) {
        body_.facts.learn_counters(body);
    }
    bool const returns = !is_void(shape_.result);
    Target const target = returns ? Target::returned() : Target{};
    if (body.kind == ExprKind::block) {
        parts_.control_flow.block(body, target);
    } else {
        into(body, target);
    }
    if (returns && body.type && body.type->kind == TypeKind::void_) {
        parts_.targets.finish_unit(target);
    }
    // A function may be declared to suspend although its body never waits. It then needs a
    // `co_return` to be a C++ coroutine.
    if (shape_.coroutine && !returns && !awaits(statements)) {
        add(cpp::jump("co_return"));
    }
    body_.out = nullptr;
    return statements;
}

cpp::Expr FunctionBodies::lower_value(Expr& expression, std::vector<cpp::Stmt>& before)
{
    body_.out = &before;
    parts_.moves.analyse(expression);
    body_.usage = local_usage_in(expression);
    check_stack(expression);
    cpp::Expr lowered = value(expression, use_store);
    body_.out = nullptr;
    return lowered;
}

cpp::Expr FunctionBodies::lower_argument(Expr& expression, std::vector<cpp::Stmt>& before)
{
    body_.out = &before;
    body_.usage = local_usage_in(expression);
    check_stack(expression);
    cpp::Expr lowered = value(expression, use_read);
    body_.out = nullptr;
    return lowered;
}

cpp::Expr FunctionBodies::lower_guard(Expr& expression)
{
    cpp::Expr lowered;
    Stmts before = collected([&] { lowered = value(expression, use_pass); });
    if (before.empty()) {
        return lowered;
    }
    // A guard never waits, so an immediately invoked lambda can hold its statements.
    cpp::Lambda lambda;
    lambda.captures.push_back("&");
    lambda.result = module_.spell(expression.type);
    lambda.body = std::move(before);
    lambda.body.push_back(cpp::jump("return", return_operand(std::move(lowered))));
    return cpp::call(cpp::lambda(std::move(lambda)), {});
}

std::vector<cpp::Stmt> FunctionBodies::lower_guard_with_jump(Expr& expression, Stmts passed)
{
    body_.usage = local_usage_in(expression);
    return collected([&] {
        body_.pending.span = expression.span;
        cpp::Expr condition = value(expression, use_pass);
        add(cpp::if_(std::move(condition), std::move(passed)));
    });
}

} // namespace janus::lowering
