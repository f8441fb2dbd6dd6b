// Narrows an option to its content where a null test holds, until the variable may be written.

#include "semantics/check/names/names.hpp"

#include "semantics/check/body/parts.hpp"
#include "syntax/ast.hpp"

namespace janus::semantics {

// -- writes to a name
// Searches the syntax of a block for writes to a name, before names are resolved.

namespace {

/// Searches a block recursively, including its closures.
class WriteSearch {
public:
    explicit WriteSearch(std::string_view name) : name_(name) {}

    void block(ast::Block const* block)
    {
        if (block) {
            for (ast::Stmt const* one : block->statements) {
                statement(*one);
            }
        }
    }
    Span found;

private:
    bool is_name(ast::Expr const* expression) const
    {
        auto const* name = ast::get_if<ast::NameExpr>(ast::without_parentheses(expression));
        return name && name->name.text == name_;
    }
    void target(ast::Expr const* place)
    {
        place = ast::without_parentheses(place);
        if (is_name(place)) {
            found = place->span;
        }
        if (place->kind != ast::ExprKind::tuple) {
            return expression(place);
        }
        for (ast::Expr const* element : ast::as<ast::Many>(*place).elements) {
            target(element);
        }
    }
    void arguments(ast::List<ast::Argument> list)
    {
        for (ast::Argument const& argument : list) {
            expression(argument.value);
        }
    }

    void statement(ast::Stmt const& statement)
    {
        expression(statement.guard.condition);
        switch (statement.kind) {
        case ast::StmtKind::let:
            block(ast::as<ast::Let>(statement).otherwise);
            return expression(ast::as<ast::Let>(statement).value);
        case ast::StmtKind::var:
            return expression(ast::as<ast::Var>(statement).value);
        case ast::StmtKind::assign: {
            auto const& node = ast::as<ast::Assign>(statement);
            target(node.target);
            return expression(node.value);
        }
        case ast::StmtKind::expression:
            return expression(ast::as<ast::ExprStmt>(statement).value);
        case ast::StmtKind::defer:
            return block(ast::as<ast::Defer>(statement).body);
        case ast::StmtKind::while_:
            expression(ast::as<ast::While>(statement).condition.value);
            return block(ast::as<ast::While>(statement).body);
        case ast::StmtKind::for_:
            expression(ast::as<ast::For>(statement).iterable);
            return block(ast::as<ast::For>(statement).body);
        case ast::StmtKind::using_:
            expression(ast::as<ast::Using>(statement).value);
            return block(ast::as<ast::Using>(statement).body);
        case ast::StmtKind::with_chain: {
            auto const& node = ast::as<ast::WithChain>(statement);
            for (ast::WithStep const& step : node.steps) {
                expression(step.value);
            }
            block(node.body);
            return block(node.otherwise);
        }
        case ast::StmtKind::with_block:
            expression(ast::as<ast::WithBlock>(statement).context);
            return block(ast::as<ast::WithBlock>(statement).body);
        case ast::StmtKind::receive: {
            auto const& node = ast::as<ast::Receive>(statement);
            for (ast::ReceiveArm const& arm : node.arms) {
                block(arm.body);
            }
            block(node.body);
            return block(node.after ? node.after->body : nullptr);
        }
        case ast::StmtKind::declaration:
            if (auto const* node =
                    ast::get_if<ast::Function>(ast::as<ast::DeclStmt>(statement).declaration)) {
                block(node->body);
            }
            return;
        case ast::StmtKind::yield:
            return expression(ast::as<ast::Yield>(statement).value);
        case ast::StmtKind::error:
            return;
        }
    }

    void expression(ast::Expr const* node)
    {
        if (!node || !found.empty()) {
            return;
        }
        switch (node->kind) {
        case ast::ExprKind::member:
            return expression(ast::as<ast::Member>(*node).base);
        case ast::ExprKind::tuple_index:
            return expression(ast::as<ast::TupleIndex>(*node).base);
        case ast::ExprKind::index:
            return expression(ast::as<ast::Index>(*node).base);
        case ast::ExprKind::call:
            if (is_taken(ast::as<ast::Call>(*node))) {
                found = node->span;
            }
            expression(ast::as<ast::Call>(*node).callee);
            return arguments(ast::as<ast::Call>(*node).arguments);
        case ast::ExprKind::unary: {
            auto const& unary = ast::as<ast::Unary>(*node);
            if (unary.op == ast::UnaryOp::reference_mut && is_name(unary.operand)) {
                found = unary.span;
            }
            return expression(unary.operand);
        }
        case ast::ExprKind::binary:
            expression(ast::as<ast::Binary>(*node).left);
            return expression(ast::as<ast::Binary>(*node).right);
        case ast::ExprKind::pipe:
            expression(ast::as<ast::Pipe>(*node).left);
            return expression(ast::as<ast::Pipe>(*node).right);
        case ast::ExprKind::cast:
            return expression(ast::as<ast::Cast>(*node).operand);
        case ast::ExprKind::with_context:
            return expression(ast::as<ast::WithContext>(*node).operand);
        case ast::ExprKind::propagate:
        case ast::ExprKind::unwrap:
        case ast::ExprKind::await:
        case ast::ExprKind::paren:
            return expression(static_cast<ast::Wrapped const*>(node)->operand);
        default:
            return control(*node);
        }
    }

    /// Searches the expressions that contain blocks.
    void control(ast::Expr const& node)
    {
        switch (node.kind) {
        case ast::ExprKind::catch_:
            expression(ast::as<ast::Catch>(node).operand);
            expression(ast::as<ast::Catch>(node).value);
            return block(ast::as<ast::Catch>(node).body);
        case ast::ExprKind::spawn:
            expression(ast::as<ast::Spawn>(node).target);
            for (ast::Argument const& option : ast::as<ast::Spawn>(node).options) {
                expression(option.value);
            }
            return block(ast::as<ast::Spawn>(node).body);
        case ast::ExprKind::nursery:
            block(ast::as<ast::Nursery>(node).body);
            return block(ast::as<ast::Nursery>(node).handler);
        case ast::ExprKind::select:
            for (ast::SelectCase const& one : ast::as<ast::Select>(node).cases) {
                expression(one.value);
                block(one.body);
            }
            return;
        case ast::ExprKind::if_:
            expression(ast::as<ast::If>(node).condition.value);
            block(ast::as<ast::If>(node).then);
            return expression(ast::as<ast::If>(node).otherwise);
        case ast::ExprKind::match:
            expression(ast::as<ast::Match>(node).value);
            for (ast::MatchArm const& arm : ast::as<ast::Match>(node).arms) {
                expression(arm.guard);
                block(arm.body);
            }
            return;
        case ast::ExprKind::block:
            return block(ast::as<ast::BlockExpr>(node).block);
        case ast::ExprKind::closure:
            return block(ast::as<ast::Closure>(node).body);
        default:
            return literal(node);
        }
    }

    void literal(ast::Expr const& node)
    {
        switch (node.kind) {
        case ast::ExprKind::interpolation:
            for (ast::InterpolationPart const& part : ast::as<ast::Interpolation>(node).parts) {
                expression(part.value);
            }
            return;
        case ast::ExprKind::array:
        case ast::ExprKind::tuple:
            for (ast::Expr const* one : static_cast<ast::Many const&>(node).elements) {
                expression(one);
            }
            return;
        case ast::ExprKind::enum_literal:
        case ast::ExprKind::struct_literal:
            for (ast::FieldInit const& field : static_cast<ast::Literal const&>(node).fields) {
                expression(field.value);
            }
            return;
        case ast::ExprKind::table:
            for (ast::TableEntry const& entry : ast::as<ast::Table>(node).entries) {
                expression(entry.key);
                expression(entry.value);
            }
            return;
        case ast::ExprKind::return_:
        case ast::ExprKind::fail:
            return expression(static_cast<ast::Jump const&>(node).value);
        default:
            return;
        }
    }

    /// Returns whether the call is `name.take()`, which leaves an option null.
    bool is_taken(ast::Call const& call) const
    {
        auto const* method = ast::get_if<ast::Member>(call.callee);
        return method && method->name.text == "take" && call.arguments.empty() &&
               is_name(method->base);
    }

    std::string_view name_;
};

} // namespace

/// Returns where the block assigns to the name, borrows it with `&mut` or calls `take()` on it.
/// Returns an empty span if it does none of these.
static Span assigned_in(ast::Block const& block, std::string_view name)
{
    WriteSearch search{name};
    search.block(&block);
    return search.found;
}

// -- null tests

bool NullTests::is_non_null(Local const* local) const
{
    return !shared(local) && std::ranges::any_of(tests_, [&](Test const& test) {
        return test.local == local && test.is_valid;
    });
}

void NullTests::invalidate(Local const* local, Span span, std::string_view reason)
{
    for (Test& test : tests_) {
        if (test.local == local && test.is_valid) {
            test = {local, /*is_valid=*/false, span, reason};
        }
    }
}

void NullTests::enter_loop(ast::Block const& body)
{
    for (Test& test : tests_) {
        if (test.is_valid && test.local->mutable_) {
            if (Span const span = assigned_in(body, test.local->name); !span.empty()) {
                test = {test.local, /*is_valid=*/false, span, "the loop changes it here"};
            }
        }
    }
}

std::vector<bool> NullTests::enter_closure(Span span)
{
    std::vector<bool> known;
    for (Test& test : tests_) {
        known.push_back(test.is_valid);
        if (test.is_valid && test.local->mutable_) {
            test = {test.local, /*is_valid=*/false, span,
                    "this closure may run after the variable has changed"};
        }
    }
    return known;
}

void NullTests::leave_closure(std::vector<bool> const& known)
{
    for (std::size_t at = 0; at < known.size(); ++at) {
        tests_[at].is_valid = known[at];
    }
}

NullTests::Test const* NullTests::invalidated_test(Local const* local) const
{
    for (auto test = tests_.rbegin(); test != tests_.rend(); ++test) {
        if (test->local == local) {
            return test->reason.empty() ? nullptr : &*test;
        }
    }
    return nullptr;
}

// -- narrowing

/// A syntax error counts as null, because it was most likely a misspelling such as `x != nil`.
static bool is_null(ast::Expr const& expression)
{
    return expression.kind == ast::ExprKind::null_literal ||
           expression.kind == ast::ExprKind::error;
}

/// Returns the name that `x == null` or `null != x` tests, or null.
static ast::NameExpr const* tested_name(ast::Binary const& test)
{
    ast::Expr const* left = ast::without_parentheses(test.left);
    ast::Expr const* right = ast::without_parentheses(test.right);
    if (is_null(*left)) {
        std::swap(left, right);
    }
    return is_null(*right) ? ast::get_if<ast::NameExpr>(left) : nullptr;
}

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
    // Only the `unwrap` that `named_local` inserts has the same span as its operand.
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
