//! Builds statements, and the `if`, `match` and `select` expressions that contain them.

#include <algorithm>
#include <optional>
#include <utility>

#include <fmt/format.h>

#include "syntax/builder/builder.hpp"

namespace janus::syntax {

using ast::ExprKind;
using ast::StmtKind;
using diagnostics::Code;
using K = NodeKind;
using T = TokenKind;

// -- Simple statements

ast::Block* Builder::block(NodeView node)
{
    std::vector<ast::Stmt*> statements;
    for (NodeView const child : node) {
        statements.push_back(statement(child));
        statements.insert(statements.end(), after_actor_.begin(), after_actor_.end());
        after_actor_.clear();
    }
    return block_of(statements, span(node));
}

ast::Block* Builder::block_of(std::vector<ast::Stmt*> const& statements, source::Span span)
{
    auto* const result = arena_.make<ast::Block>();
    result->span = span;
    result->statements = list(statements);
    return result;
}

ast::Block* Builder::block_of(ast::Expr* value)
{
    return block_of({expression_statement(value)}, value->span);
}

ast::Stmt* Builder::expression_statement(ast::Expr* value)
{
    auto* const result = make<ast::ExprStmt>(StmtKind::expression, value->span);
    result->value = value;
    return result;
}

ast::Stmt* Builder::error_statement(NodeView node)
{
    auto* const result = make<ast::DamagedStmt>(StmtKind::error, span(node));
    std::vector<ast::Name> names;
    if (is(node.first(), T::keyword_let) || is(node.first(), T::keyword_var) ||
        is(node.first(), T::keyword_const)) {
        for (auto at = node.first() + 1; at <= node.last(); ++at) {
            if (is(at, T::equal) || is(at, T::colon) || is(at, T::newline)) {
                break;
            }
            if (is(at, T::identifier)) {
                names.push_back(name(at));
            }
        }
    }
    result->names = list(names);
    return result;
}

ast::Stmt* Builder::statement(NodeView node)
{
    switch (node.kind()) {
    case K::let_statement:
        return let_statement(node);
    case K::var_statement:
        return var_statement(node);
    case K::defer_statement:
        return defer_statement(node);
    case K::while_statement:
        return while_statement(node);
    case K::for_statement:
        return for_statement(node);
    case K::using_statement:
        return using_statement(node);
    case K::with_chain:
        return with_chain(node);
    case K::with_block:
        return with_block(node);
    case K::receive:
        return receive(node);
    case K::declaration: {
        auto* const result = make<ast::DeclStmt>(StmtKind::declaration, span(node));
        result->declaration = declaration(node);
        return result;
    }
    case K::misplaced_modifier:
        return modified_statement(node);
    case K::annotated_statement: {
        ast::Stmt* const result = statement(node.children().back());
        result->annotations = annotations(node);
        return result;
    }
    case K::do_statement:
        return expression_statement(block_expression(block(node.front()), span(node)));
    case K::simple_statement:
        return simple_statement(node);
    case K::error_statement:
        return error_statement(node);
    default:
        return simple(node);
    }
}

ast::Stmt* Builder::modified_statement(NodeView node)
{
    ast::Stmt* const result = statement(node.front());
    if (node.front().kind() == K::let_statement) {
        static_cast<ast::Let*>(result)->visible = true;
    } else if (node.front().kind() == K::var_statement) {
        static_cast<ast::Var*>(result)->visible = true;
    } else if (node.front().kind() == K::declaration) {
        report(Code::P0011, span(node.first()),
               fmt::format("`{}` is written twice", text(node.first())));
    } else {
        report(Code::P0010, span(node.first()),
               fmt::format("`{}` can only precede a declaration", text(node.first())));
    }
    return result;
}

ast::Stmt* Builder::simple(NodeView node)
{
    switch (node.kind()) {
    case K::jump:
        return expression_statement(jump(node));
    case K::contract_statement:
        return contract_statement(node);
    case K::yield_statement: {
        auto* const result = make<ast::Yield>(StmtKind::yield, span(node));
        if (node.has_children()) {
            result->value = expression(node.front());
        }
        return result;
    }
    case K::expression_statement: {
        if (node.find(K::assign_operator)) {
            return assign(node);
        }
        auto* const result = expression_statement(expression(node.front()));
        result->span = span(node);
        return result;
    }
    default:
        return error_statement(node);
    }
}

ast::Stmt* Builder::simple_statement(NodeView node)
{
    ast::Stmt* const result = simple(node.front());
    bool guarded = false;
    for (NodeView const child : node) {
        if (child.kind() != K::guard) {
            continue;
        }
        if (guarded) {
            report(Code::P0012, span(child), "a statement can have only one postfix guard");
        } else {
            result->guard = guard(child);
        }
        guarded = true;
    }
    auto const* const plain = ast::get_if<ast::ExprStmt>(result);
    if (guarded && plain != nullptr && plain->value->kind != ExprKind::call &&
        (is(node.front().last() - 1, T::keyword_end) || plain->value->kind == ExprKind::match ||
         plain->value->kind == ExprKind::if_)) {
        report(Code::P0012, span(node.find(K::guard)),
               "a block cannot have a postfix guard; put it inside an `if`");
    }
    result->span = span(node);
    return result;
}

ast::Guard Builder::guard(NodeView node)
{
    return {expression(node.front()), is(node.first(), T::keyword_unless)};
}

ast::Stmt* Builder::contract_statement(NodeView node)
{
    auto* const result = make<ast::Call>(ExprKind::call, span(node));
    result->callee = name_expression(node.first());
    result->arguments =
        list<ast::Argument>({{.name = {}, .value = expression(node.find(K::expression))}});
    result->contract = true;
    return expression_statement(result);
}

ast::Stmt* Builder::let_statement(NodeView node)
{
    auto* const result = make<ast::Let>(StmtKind::let, span(node));
    result->constant = is(node.first(), T::keyword_const);
    result->mutable_ = is(node.first(), T::keyword_var);
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::name: {
            auto* const bound = make<ast::PathPattern>(ast::PatternKind::path, span(child));
            bound->path = list<ast::Name>({name(child)});
            result->pattern = bound;
            break;
        }
        case K::pattern:
            result->pattern = pattern(child);
            break;
        case K::type:
            result->type = type(child);
            break;
        case K::let_else:
            result->otherwise = arm_body(child.front());
            break;
        case K::guard:
            report(Code::P0012, span(child), "a declaration cannot have a postfix guard");
            break;
        default:
            result->value = expression(child);
            break;
        }
    }
    return result;
}

ast::Stmt* Builder::var_statement(NodeView node)
{
    auto* const result = make<ast::Var>(StmtKind::var, span(node));
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::name:
            result->name = name(child);
            break;
        case K::type:
            result->type = type(child);
            break;
        default:
            result->value = expression(child);
            break;
        }
    }
    return result;
}

/// Returns the operator of a compound assignment whose sign begins with this token.
static std::optional<ast::BinaryOp> compound_operator(TokenKind kind)
{
    switch (kind) {
    case T::plus_equal:
        return ast::BinaryOp::add;
    case T::minus_equal:
        return ast::BinaryOp::subtract;
    case T::star_equal:
        return ast::BinaryOp::multiply;
    case T::slash_equal:
        return ast::BinaryOp::divide;
    case T::percent_equal:
        return ast::BinaryOp::remainder;
    case T::ampersand_equal:
        return ast::BinaryOp::bit_and;
    case T::bar_equal:
        return ast::BinaryOp::bit_or;
    case T::caret_equal:
        return ast::BinaryOp::bit_xor;
    case T::less_less_equal:
        return ast::BinaryOp::shift_left;
    case T::greater:
        return ast::BinaryOp::shift_right;
    default:
        return std::nullopt;
    }
}

/// Builds an assignment from a statement, or from a closure such as `|x| sum += x`.
ast::Stmt* Builder::assign(NodeView node)
{
    auto const parts = node.children();
    auto const operation = std::find_if(parts.begin(), parts.end(), [](NodeView part) {
        return part.kind() == K::assign_operator;
    });
    NodeView const target = operation[-1];
    auto* const result = make<ast::Assign>(StmtKind::assign, span(target.first(), node.last()));
    result->target = expression(target);
    result->op_span = span(*operation);
    result->value = expression(operation[1]);
    auto const op = compound_operator(kind(operation->first()));
    result->compound = op.has_value();
    result->op = op.value_or(ast::BinaryOp{});
    check_target(result->target);
    return result;
}

void Builder::check_target(ast::Expr const* target)
{
    switch (target->kind) {
    case ExprKind::name:
    case ExprKind::member:
    case ExprKind::tuple_index:
    case ExprKind::index:
    case ExprKind::deref:
    case ExprKind::error:
        return;
    case ExprKind::paren:
        check_target(static_cast<ast::Wrapped const*>(target)->operand);
        return;
    case ExprKind::tuple:
        for (auto const* const element : static_cast<ast::Many const*>(target)->elements) {
            check_target(element);
        }
        return;
    default:
        report(Code::P0014, target->span, "this cannot be assigned to");
        return;
    }
}

// -- Loops and other compound statements

ast::Stmt* Builder::defer_statement(NodeView node)
{
    auto* const result = make<ast::Defer>(StmtKind::defer, span(node));
    result->body = arm_body(node.front());
    result->block_form = node.front().is(K::block);
    result->on_error = is(node.first(), T::word_errdefer);
    return result;
}

ast::Stmt* Builder::while_statement(NodeView node)
{
    auto* const result = make<ast::While>(StmtKind::while_, span(node));
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::label:
            result->label = name(child.first());
            break;
        case K::condition:
            result->condition = condition(child);
            break;
        case K::error_head:
            result->condition.value = error_expression(span(child));
            break;
        default:
            result->body = block(child);
            break;
        }
    }
    return result;
}

ast::Stmt* Builder::for_statement(NodeView node)
{
    auto* const result = make<ast::For>(StmtKind::for_, span(node));
    std::vector<ast::Pattern*> patterns;
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::label:
            result->label = name(child.first());
            break;
        case K::pattern:
            patterns.push_back(pattern(child));
            break;
        case K::block:
            result->body = block(child);
            break;
        case K::guard:
            break;
        case K::error_head:
            result->iterable = error_expression(span(child));
            break;
        default:
            result->iterable = expression(child);
            break;
        }
    }
    result->patterns = list(patterns);
    if (NodeView const filter = node.find(K::guard)) {
        result->body = filtered(result->body, filter);
    }
    return result;
}

/// `for x in xs when c do … end` means `for x in xs do if c do … end end`.
ast::Block* Builder::filtered(ast::Block* body, NodeView filter)
{
    ast::Guard const written = guard(filter);
    auto* const test = make<ast::If>(ExprKind::if_, join(span(filter), body->span));
    test->condition.value = written.condition;
    test->then = body;
    if (written.unless) {
        auto* const negated = make<ast::Unary>(ExprKind::unary, written.condition->span);
        negated->op = ast::UnaryOp::not_;
        negated->operand = written.condition;
        test->condition.value = negated;
    }
    return block_of(test);
}

ast::Stmt* Builder::using_statement(NodeView node)
{
    auto* const result = make<ast::Using>(StmtKind::using_, span(node));
    result->shared =
        is(node.first() + 1, T::word_shared) && node.front().first() > node.first() + 1;
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::name:
            result->name = name(child);
            break;
        case K::type:
            result->type = type(child);
            break;
        case K::expression:
            result->value = expression(child);
            break;
        default:
            result->body = block(child);
            break;
        }
    }
    return result;
}

ast::Stmt* Builder::with_chain(NodeView node)
{
    auto* const result = make<ast::WithChain>(StmtKind::with_chain, span(node));
    std::vector<ast::WithStep> steps;
    for (NodeView const child : node) {
        if (child.kind() == K::with_step) {
            auto const bound = child.find(K::pattern);
            steps.push_back(
                {bound ? pattern(bound) : nullptr, expression(child.find(K::expression))});
        } else if (child.kind() == K::block) {
            result->body = block(child);
        } else {
            for (NodeView const part : child) {
                if (part.kind() == K::name) {
                    result->error = name(part);
                } else {
                    result->otherwise = block(part);
                }
            }
        }
    }
    result->steps = list(steps);
    return result;
}

ast::Stmt* Builder::with_block(NodeView node)
{
    auto* const result = make<ast::WithBlock>(StmtKind::with_block, span(node));
    auto const parts = node.children();
    result->context = expression(parts[0]);
    result->body = block(parts[1]);
    return result;
}

ast::Expr* Builder::select(NodeView node)
{
    auto* const result = make<ast::Select>(ExprKind::select, span(node));
    std::vector<ast::SelectCase> cases;
    for (NodeView const child : node) {
        ast::SelectCase one;
        switch (child.kind()) {
        case K::select_operation:
            one.kind = ast::SelectCase::Kind::operation;
            break;
        case K::select_timeout:
            one.kind = ast::SelectCase::Kind::timeout;
            break;
        case K::select_default:
            one.kind = ast::SelectCase::Kind::default_;
            break;
        default:
            continue;
        }
        one.span = span(child);
        for (NodeView const part : child) {
            if (part.kind() == K::name) {
                one.binding = name(part);
            } else if (part.kind() == K::expression) {
                one.value = expression(part);
            } else {
                one.body = block(part);
            }
        }
        cases.push_back(one);
    }
    result->cases = list(cases);
    return result;
}

ast::Receive* Builder::receive(NodeView node)
{
    auto* const result = make<ast::Receive>(StmtKind::receive, span(node));
    std::vector<ast::ReceiveArm> arms;
    for (NodeView const child : node) {
        switch (child.kind()) {
        case K::receive_arm:
            arms.push_back(receive_arm(child));
            break;
        case K::error_arm:
            result->incomplete = true;
            break;
        case K::name:
            result->name = name(child);
            break;
        case K::block:
            result->body = block(child);
            break;
        case K::after: {
            auto const parts = child.children();
            result->after = arena_.make<ast::After>();
            result->after->span = span(child);
            result->after->timeout = expression(parts[0]);
            result->after->body = arm_body(parts[1]);
            break;
        }
        default:
            break;
        }
    }
    result->arms = list(arms);
    return result;
}

ast::ReceiveArm Builder::receive_arm(NodeView node)
{
    ast::ReceiveArm arm;
    arm.span = span(node);
    arm.annotations = annotations(node);
    arm.guard = guard_expression(node);
    for (NodeView const part : node) {
        switch (part.kind()) {
        case K::annotation:
        case K::guard:
            break;
        case K::pattern:
            arm.pattern = pattern(part);
            break;
        default:
            arm.body = arm_body(part);
            arm.expression = !part.is(K::block);
            break;
        }
    }
    return arm;
}

// -- `if` and `match`

ast::Condition Builder::condition(NodeView node)
{
    ast::Condition result;
    if (node.kind() == K::error_head) {
        result.value = error_expression(span(node));
    }
    for (NodeView const child : node) {
        if (child.kind() == K::pattern) {
            result.pattern = pattern(child);
        } else if (child.kind() == K::expression) {
            result.value = expression(child);
        } else {
            result.value = error_expression(span(child));
        }
    }
    return result;
}

ast::Expr* Builder::if_expression(NodeView node)
{
    // An `else if` chain nests in the tree, so a long chain could overflow the stack later.
    constexpr std::size_t max_parts = 500;
    auto const parts = node.children();
    if (parts.size() > max_parts) {
        report(Code::P0016, span(parts[0]), "this `if` has too many branches; use `match`");
        return error_expression(span(node));
    }
    // The parts are the condition, its branch, any `else if`s and at most one `else`.
    ast::If* const result = if_branch(parts[0], parts[1], span(node));
    ast::If* last = result;
    for (NodeView const part : std::span(parts).subspan(2)) {
        if (part.is(K::else_branch)) {
            last->otherwise = block_expression(block(part.front()), span(part));
        } else {
            ast::If* const next = if_branch(part.front(), part.children().back(),
                                            span(part.first() + 1, parts.back().last()));
            std::exchange(last, next)->otherwise = next;
        }
    }
    return result;
}

ast::If* Builder::if_branch(NodeView head, NodeView branch, source::Span span)
{
    auto* const result = make<ast::If>(ExprKind::if_, span);
    result->condition = condition(head);
    result->then = block(branch);
    return result;
}

ast::Expr* Builder::guard_expression(NodeView node)
{
    auto const written = node.find(K::guard);
    return written ? expression(written.front()) : nullptr;
}

ast::Expr* Builder::match_expression(NodeView node)
{
    auto* const result = make<ast::Match>(ExprKind::match, span(node));
    std::vector<ast::MatchArm> arms;
    for (NodeView const child : node) {
        if (child.kind() == K::expression) {
            result->value = expression(child);
        } else if (child.kind() == K::error_head) {
            result->value = error_expression(span(child));
        } else if (child.kind() == K::error_arm) {
            result->incomplete = true;
        } else if (child.kind() == K::match_arm) {
            ast::MatchArm arm;
            arm.span = span(child);
            arm.pattern = pattern(child.front());
            arm.guard = guard_expression(child);
            for (NodeView const part : child) {
                if (part.kind() != K::pattern && part.kind() != K::guard) {
                    arm.body = arm_body(part);
                    arm.expression = !part.is(K::block);
                }
            }
            arms.push_back(arm);
        }
    }
    result->arms = list(arms);
    return result;
}

/// A body without `do` is a single statement.
ast::Block* Builder::arm_body(NodeView node)
{
    if (node.kind() == K::block) {
        return block(node);
    }
    auto* const one = statement(node);
    return block_of({one}, one->span);
}

} // namespace janus::syntax
