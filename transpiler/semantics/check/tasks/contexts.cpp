#include "semantics/check/tasks/contexts.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

namespace {

/// Returns the call that a `with` clause applies to, looking through `await`, `try`, `?` and
/// parentheses.
ast::Expr const* call_inside(ast::Expr const* expression)
{
    for (;;) {
        switch (expression->kind) {
        case ast::ExprKind::paren:
        case ast::ExprKind::await:
        case ast::ExprKind::try_:
        case ast::ExprKind::propagate:
            expression = static_cast<ast::Wrapped const*>(expression)->operand;
            continue;
        default:
            return expression;
        }
    }
}

} // namespace

void Contexts::forget(Mark mark)
{
    enclosing_.resize(mark.around);
    proofs_.resize(mark.proofs);
}

std::vector<Stmt*> Contexts::enter(Function const& function)
{
    if (!function.context) {
        return {};
    }
    Span const span = function.context->span;
    ast::Expr const* where = where_of(function);
    enclosing_.push_back(local_ref(function.context, span));
    std::vector<Stmt*> before;
    if (can_report_denial(function)) {
        if (!function.capabilities.empty()) {
            before.push_back(
                denial(function,
                       has(local_ref(function.context, span), function.capabilities, span), span));
        }
        if (where) {
            before.push_back(denial(function, parts_.operators.boolean(where), where->span));
        }
    }
    for (std::string_view const capability : function.capabilities) {
        proofs_.emplace_back(function.context, capability);
    }
    if (where) {
        learn(where, true);
    }
    return before;
}

Expr* Contexts::context_value(ast::Expr const* written)
{
    return check_as(written, environment_.types.structure(environment_.builtins.context));
}

/// Binds the context to a hidden local, and makes it the default for the following calls.
Let* Contexts::around(ast::Expr const* written)
{
    auto* held = statement_node<Let>(StmtKind::let, written->span);
    held->value = context_value(written);
    held->local = declare("", written->span, held->value->type, false);
    note(*held->local, *held->value);
    enclosing_.push_back(local_ref(held->local, written->span));
    return held;
}

Stmt* Contexts::block(ast::WithBlock const& syntax, Want want)
{
    need_service(Span{syntax.span.file, syntax.span.begin, syntax.span.begin + 4}, "contexts");
    Mark const before = mark();
    body_.scopes.push();
    Let* held = around(syntax.context);
    Expr* inside = parts_.statements.block(*syntax.body, want, nullptr);
    body_.scopes.pop();
    forget(before);
    auto* made = node<Block>(ExprKind::block, syntax.span, inside->type);
    made->statements = list(std::vector<Stmt*>{held, wrap(inside)});
    return wrap(made);
}

Let* Contexts::of_nursery(ast::Expr const& written)
{
    return around(&written);
}

Expr* Contexts::tail(ast::WithContext const& syntax, Want want, TypeRef expected)
{
    return check_with_context(
        syntax, [&] { return parts_.expressions.value_or_effect(syntax.operand, want, expected); });
}

Expr* Contexts::spawn(ast::WithContext const& syntax, Expr* nursery, Span span)
{
    auto const* call = ast::get_if<ast::Call>(call_inside(syntax.operand));
    if (!call) {
        return fail(Diagnostic{Code::S2001, span, "only a call takes a context"});
    }
    return check_with_context(syntax,
                              [&] { return parts_.tasks.spawn_call(*call, nursery, span); });
}

/// Checks the operand of a `with` clause, and reports an error if its call takes no context.
Expr* Contexts::check_with_context(ast::WithContext const& syntax,
                                   std::function<Expr*()> const& operand)
{
    need_service(syntax.span, "contexts");
    pending_contexts_.emplace_back(call_inside(syntax.operand)->span, &syntax);
    std::size_t const used = pending_contexts_.size();
    Expr* made = operand();
    bool const taken = pending_contexts_.size() < used;
    if (taken) {
        return made;
    }
    pending_contexts_.pop_back();
    return is_error(made)
               ? made
               : fail(
                     Diagnostic{Code::S2001, syntax.context->span,
                                "this call does not take a context"}
                         .note("a function takes a context if `with ctx` follows its result type"));
}

Expr* Contexts::root(Span span)
{
    Struct& context = *environment_.builtins.context;
    TypeRef const type = environment_.types.structure(&context);
    auto* made = node<Call>(ExprKind::call, span, type);
    made->function = &builtin_method(context, "new");
    made->static_owner = type;
    return made;
}

/// Returns whether the body is `main`, a test or part of an actor. These have no caller that could
/// pass a context, so they get the root context.
bool Contexts::is_entry_point() const
{
    if (body_.actor || body_.frames.empty()) {
        return true;
    }
    Function const* outermost = body_.frames.front()->function;
    bool const declared = outermost && environment_.function_syntax.contains(outermost);
    // This includes a `main` that C++ calls, although it is not the program's entry point.
    bool const is_main =
        outermost && outermost->kind == FunctionKind::free && outermost->name == "main";
    return !declared || is_main;
}

Expr* Contexts::surrounding(Function const& callee, Span call)
{
    if (!enclosing_.empty()) {
        return local_ref(as<LocalRef>(*enclosing_.back()).local, call);
    }
    if (is_entry_point()) {
        return root(call);
    }
    return fail(
        Diagnostic{Code::S0101, call,
                   fmt::format("`{}` needs a context, and there is none here", callee.name)}
            .suggest(fmt::format(
                "declare the enclosing function `with ctx`, or pass a context: `{}(…) with ctx`",
                callee.name))
            .at(callee.span, "declared here"));
}

Expr* Contexts::argument(Function const& callee, Span call)
{
    if (!callee.context) {
        if (!callee.capabilities.empty()) {
            check_foreign(callee, call);
        }
        return nullptr;
    }
    auto const same = [&](auto const& entry) {
        return entry.first.begin == call.begin && entry.first.end == call.end;
    };
    auto const tail = std::find_if(pending_contexts_.begin(), pending_contexts_.end(), same);
    Expr* context = nullptr;
    ast::WithContext const* written = nullptr;
    if (tail != pending_contexts_.end()) {
        written = tail->second;
        pending_contexts_.erase(tail);
        context = context_value(written->context);
    } else {
        context = surrounding(callee, call);
    }
    if (is_error(context)) {
        return context;
    }
    CapabilityFacts const facts = facts_of(*context);
    if (written && written->where) {
        auto const* name = ast::get_if<ast::NameExpr>(written->context);
        Truth const holds = evaluate(written->where, name ? name->name.text : "", facts);
        if (holds != Truth::yes) {
            report(Diagnostic{holds == Truth::no ? Code::S0101 : Code::S3001, written->where->span,
                              holds == Truth::no
                                  ? "this condition is false for the context"
                                  : "this condition is not known to hold for the context"}
                       .suggest("check it with `if` before the call"));
        }
    }
    require(callee, facts, call);
    return context;
}

void Contexts::check_foreign(Function const& callee, Span call)
{
    Expr* context = surrounding(callee, call);
    if (!is_error(context)) {
        require(callee, facts_of(*context), call);
    }
}

} // namespace janus::semantics
