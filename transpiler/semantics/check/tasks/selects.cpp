#include "semantics/check/tasks/channels.hpp"

#include "semantics/check/body/parts.hpp"

#include <algorithm>
#include <fmt/format.h>

namespace janus::semantics {

Expr* Channels::select(ast::Select const& syntax, Want want, TypeRef expected)
{
    bool const fallible = fallible_ == &syntax;
    need_service(Span{syntax.span.file, syntax.span.begin, syntax.span.begin + 6},
                 "select statements");
    auto* made = node<Select>(ExprKind::select, syntax.span, nullptr);
    std::vector<SelectCase> cases;
    TypeRef hint = expected;
    auto const body = [&](ast::SelectCase const& one) {
        Expr* const block_made = parts_.statements.block(*one.body, want, hint);
        hint = hint ? hint : parts_.literals.known_type(block_made);
        return block_made;
    };
    for (ast::SelectCase const& one : syntax.cases) {
        body_.scopes.push();
        bool const timeout = one.kind == ast::SelectCase::Kind::timeout;
        bool const operation = one.kind == ast::SelectCase::Kind::operation;
        if (!operation && (timeout ? made->timeout : made->default_body)) {
            report(Diagnostic{
                Code::S0008, one.span,
                fmt::format("a `select` can have only one `{}`", timeout ? "timeout" : "default")});
        }
        if (operation) {
            cases.push_back(select_case(one));
            cases.back().body = body(one);
        } else if (timeout) {
            made->timeout = parts_.expressions.check_time(one.value);
            made->timeout_body = body(one);
        } else {
            made->default_body = body(one);
        }
        body_.scopes.pop();
    }
    made->cases = list(cases);
    finish_select(*made, want, expected, fallible);
    return made;
}

void Channels::finish_select(Select& made, Want want, TypeRef expected, bool fallible)
{
    std::vector<Expr**> branches;
    for (SelectCase& one : made.cases) {
        branches.push_back(&one.body);
    }
    for (Expr** other : {&made.timeout_body, &made.default_body}) {
        if (*other) {
            branches.push_back(other);
        }
    }
    // A `select` at the end of a block is treated as a statement if one of its branches has no
    // value.
    bool const effect = std::any_of(branches.begin(), branches.end(), [this](Expr** branch) {
        return resolve((*branch)->type)->kind == TypeKind::void_;
    });
    if (effect && want == Want::value) {
        want = Want::nothing;
        for (Expr** branch : branches) {
            if (resolve((*branch)->type)->kind != TypeKind::never) {
                Expr* const value = as<Block>(**branch).value;
                environment_.body->found.dropped.push_back({value ? value : *branch});
                *branch = convert(Conversion::forget, *branch, scalar(TypeKind::void_));
            }
        }
    }
    parts_.branches.unify_branches(branches, want, made.type, expected);
    if (made.timeout || made.default_body) {
        return;
    }
    if (!fallible) {
        made.closed = channel_failure(made.span);
        return;
    }
    TypeRef const error = environment_.types.variants(environment_.builtins.channel_error);
    bool const never = resolve(made.type)->kind == TypeKind::never;
    made.type = environment_.result(never ? scalar(TypeKind::void_) : made.type, error);
    for (Expr** branch : branches) {
        if (resolve((*branch)->type)->kind != TypeKind::never) {
            *branch = convert(Conversion::ok, *branch, made.type);
        }
    }
    made.closed = convert(Conversion::fail, all_closed(made.span), made.type);
}

SelectCase Channels::select_case(ast::SelectCase const& syntax)
{
    SelectCase one;
    one.span = syntax.span;
    Expr* operation = check_fallible(syntax.value);
    Call* call = channel_call(operation);
    if (!call) {
        if (!is_error(operation)) {
            report(Diagnostic{Code::S0005, syntax.value->span,
                              "a case of `select` must receive from a channel or send to one"}
                       .suggest("write `case v = ch.recv()` or `case ch.send(v)`"));
        }
        one.channel = error_node(syntax.value->span);
        if (syntax.binding) {
            declare(syntax.binding.text, syntax.binding.span, environment_.error_type(), false);
        }
        return one;
    }
    one.channel = call->arguments[0];
    if (call->function->name == "send") {
        one.value = call->arguments[1];
    }
    TypeRef const element = resolve(one.channel->type)->arguments[0];
    if (syntax.binding && one.value) {
        report(Diagnostic{Code::S2001, syntax.binding.span, "a send has no value to bind"});
    } else if (syntax.binding && syntax.binding.text != "_") {
        one.local = declare(syntax.binding.text, syntax.binding.span, element, false);
    }
    return one;
}

} // namespace janus::semantics
