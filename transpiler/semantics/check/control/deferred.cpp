// Checks `defer` and `using`, whose code runs when their scope ends.
#include "semantics/check/control/statements.hpp"

#include "semantics/check/body/parts.hpp"
#include "semantics/check/control/closing_methods.hpp"
#include "semantics/program/walk.hpp"

#include <fmt/format.h>

namespace janus::semantics {

/// Returns the closure that is the whole body, if any.
static ast::Expr const* deferred_closure(ast::Defer const& syntax)
{
    auto const& statements = syntax.body->statements;
    if (syntax.block_form || statements.size() != 1 ||
        statements[0]->kind != ast::StmtKind::expression) {
        return nullptr;
    }
    ast::Expr const* const value = ast::as<ast::ExprStmt>(*statements[0]).value;
    return value->kind == ast::ExprKind::closure ? value : nullptr;
}

/// Returns the expression whose error `?`, `catch` or `??` handles, or else the value itself.
static Expr* without_error_handling(Expr* value)
{
    switch (value->kind) {
    case ExprKind::propagate:
        return without_error_handling(as<Propagate>(*value).operand);
    case ExprKind::catch_:
        return without_error_handling(as<Catch>(*value).operand);
    case ExprKind::coalesce:
        return without_error_handling(as<Coalesce>(*value).operand);
    case ExprKind::convert:
        return without_error_handling(as<Convert>(*value).operand);
    default:
        return value;
    }
}

namespace {

/// Finds a read of a `var` outside all closures.
struct MutableReadFinder final : Visitor {
    void visit(Expr*& slot) override
    {
        if (slot->kind == ExprKind::local && as<LocalRef>(*slot).local->mutable_) {
            found = &as<LocalRef>(*slot);
        } else if (slot->kind != ExprKind::closure) {
            for_each_child(*slot, *this);
        }
    }

    LocalRef const* found = nullptr;
};

} // namespace

Stmt* Statements::defer(ast::Defer const& syntax)
{
    auto* made = statement_node<Defer>(StmtKind::defer, syntax.span);
    made->on_error = syntax.on_error;
    if (ast::Expr const* const closure = deferred_closure(syntax)) {
        Diagnostic problem{Code::S0005, closure->span, "this closure would never be called"};
        return wrap(fail(problem.suggest(
            syntax.on_error ? "write `errdefer do … end`; to see the error, use `catch |e|` instead"
                            : "write `defer do … end`")));
    }
    Frame& frame = body_.frame_here();
    std::size_t const outer_loops = std::exchange(frame.outer_loops, frame.loops.size());
    made->body = block(*syntax.body, Want::nothing, nullptr);
    frame.outer_loops = outer_loops;
    if (syntax.block_form) {
        return made;
    }
    auto* body = static_cast<Block*>(made->body);
    if (body->statements.size() != 1 || body->statements[0]->kind != StmtKind::expression) {
        return made;
    }
    Expr* const call = without_error_handling(static_cast<ExprStmt*>(body->statements[0])->value);
    if (call->kind != ExprKind::call || as<Call>(*call).function->role != LibraryRole::step) {
        made->evaluated = list(parts_.function_calls.evaluate_arguments(*call));
        return made;
    }
    // The arguments of a step have no names under which a workflow could store them.
    MutableReadFinder finder;
    for_each_child(*call, finder);
    if (finder.found != nullptr) {
        report(Diagnostic{
            Code::S7007, finder.found->span,
            fmt::format("this step would read `{}` only when it runs", finder.found->local->name)}
                   .suggest(fmt::format("copy it to a `let` first, or write `{} do … end` to use "
                                        "its last value",
                                        syntax.on_error ? "errdefer" : "defer")));
    }
    return made;
}

/// Turns `using r := e do … end` into a block that closes the resource on every exit.
Stmt* Statements::using_(ast::Using const& syntax, Want want)
{
    need_service(syntax.name.span, "using blocks");
    TypeRef const declared = syntax.type ? types().read(syntax.type) : nullptr;
    body_.scopes.push();
    auto* opened = statement_node<Let>(StmtKind::let, syntax.span);
    opened->value = declared ? check_as(syntax.value, declared) : check(syntax.value);
    opened->local = declare(syntax.name.text, syntax.name.span,
                            declared ? declared : opened->value->type, true);
    std::vector<Stmt*> statements{opened};
    for (std::string_view name : closing_methods) {
        TypeRef const type = resolve(opened->local->type);
        std::vector<Function*> const methods = methods_of(environment_, type, name);
        if (methods.empty()) {
            continue;
        }
        if (methods.front()->is_static) {
            report(Diagnostic{Code::S2001, syntax.name.span,
                              fmt::format("`{}` has no `self` parameter, so it cannot close `{}`",
                                          name, syntax.name.text)}
                       .at(methods.front()->span, "declared here"));
            continue;
        }
        auto* closing = statement_node<Defer>(StmtKind::defer, syntax.span);
        Expr* resource = local_ref(opened->local, syntax.name.span);
        // `close` may be async, and is then awaited implicitly
        body_.awaited.push_back(syntax.name.span);
        Expr* closed = parts_.function_calls.call_function(
            *methods.front(), {resource, {}, syntax.name.span}, nullptr, {});
        body_.awaited.pop_back();
        environment_.body->found.dropped.push_back({closed, DroppedValue::Place::closing});
        auto* body = node<Block>(ExprKind::block, syntax.span, scalar(TypeKind::void_));
        body->statements = list(std::vector<Stmt*>{wrap(closed)});
        closing->body = body;
        statements.push_back(closing);
        break;
    }
    Expr* body = block(*syntax.body, want, nullptr);
    bool const leaves = resolve(body->type)->kind == TypeKind::never;
    statements.push_back(wrap(body));
    body_.scopes.pop();
    auto* made = node<Block>(ExprKind::block, syntax.span,
                             scalar(leaves ? TypeKind::never : TypeKind::void_));
    made->statements = list(statements);
    return wrap(made);
}

} // namespace janus::semantics
