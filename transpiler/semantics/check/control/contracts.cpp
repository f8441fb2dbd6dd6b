// Turns `requires`, `ensures` and `invariant` into assertions, and copies `mut` parameters.

#include "semantics/check/control/control.hpp"

#include "semantics/check/body/parts.hpp"

namespace janus::semantics {

/// Makes the assertion for one condition. `word` is the contract's keyword, for the panic message.
Expr* Contracts::contract(ast::Expr const& condition, std::string_view word)
{
    std::string text = quoted(word);
    Function const* function = body_.frames.empty() ? nullptr : body_.frames.back()->function;
    if (function && !function->name.empty()) {
        text += fmt::format(" of `{}`", function->name);
    }
    Expr* const message =
        string_node(environment_.keep(fmt::format("{} does not hold", text)), condition.span);
    return intrinsic(Intrinsic::assert_, {parts_.operators.boolean(&condition), message},
                     scalar(TypeKind::void_), condition.span);
}

void Contracts::begin_contracts(Function const& function, std::vector<Stmt*>& before)
{
    ast::Function const* syntax = environment_.function_syntax[&function].syntax;
    if (!syntax) {
        return;
    }
    for (std::size_t at = 0; at < syntax->parameters.size(); ++at) {
        ast::Parameter const& parameter = syntax->parameters[at];
        Local* const given = function.parameters[at];
        if (!parameter.mut || parameter.reference || given->self || given->reference) {
            continue;
        }
        auto* copied = statement_node<Let>(StmtKind::let, parameter.span);
        copied->value = local_ref(given, parameter.span);
        copied->local = declare(given->name, given->span, given->type, /*mutable_=*/true);
        copied->local->stored_as = given->stored_as;
        before.push_back(copied);
    }
    for (ast::Contract const& one : syntax->contracts) {
        if (one.ensures) {
            body_.frames.back()->postconditions.push_back({one.condition, body_.scopes});
        } else {
            before.push_back(wrap(contract(*one.condition, "requires")));
        }
    }
}

void Contracts::end_contracts(Block& body)
{
    for (Stmt* one : postcondition_checks(nullptr)) {
        append(body, one);
    }
}

Stmt* Contracts::contract_statement(ast::Call const& call, std::string_view word, Span span)
{
    ast::Expr const* condition = call.arguments[0].value;
    if (word != "ensures") {
        return wrap(contract(*condition, word));
    }
    if (body_.frames.empty() || !body_.frames.back()->function) {
        report(diagnostic(Code::S2001, span, "`ensures` is only allowed in a function")
                   .suggest("write `assert(…)` here"));
        return nullptr;
    }
    body_.frames.back()->postconditions.push_back({condition, body_.scopes});
    return nullptr;
}

/// Makes the assertions for the `ensures` clauses seen so far. `result` holds the returned value,
/// or is null if the function returns nothing.
std::vector<Stmt*> Contracts::postcondition_checks(Local* result)
{
    std::vector<Stmt*> made;
    std::vector<Frame::Postcondition> const postconditions = body_.frames.back()->postconditions;
    for (Frame::Postcondition const& postcondition : postconditions) {
        LocalScopes const outer = std::exchange(body_.scopes, postcondition.scopes);
        body_.scopes.push();
        if (result) {
            body_.scopes.declare(result);
        }
        made.push_back(wrap(contract(*postcondition.condition, "ensures")));
        body_.scopes = outer;
    }
    return made;
}

Expr* Contracts::with_postconditions(Expr* value)
{
    TypeRef const type = resolve(value->type);
    if (body_.frames.back()->postconditions.empty() || type->kind == TypeKind::never ||
        type->kind == TypeKind::error || type->kind == TypeKind::void_) {
        return value;
    }
    bool const fallible = type->kind == TypeKind::result;
    Span const span = value->span;
    auto* held = statement_node<Let>(StmtKind::let, span);
    held->value = value;
    held->local = environment_.make_local(fallible ? "" : "result", span, value->type);
    body_.locals.push_back(held->local);
    std::vector<Stmt*> statements{held};
    if (!fallible) {
        for (Stmt* one : postcondition_checks(held->local)) {
            statements.push_back(one);
        }
    } else {
        TypeRef const success = type->arguments[0];
        bool const nothing = resolve(success)->kind == TypeKind::void_;
        auto* tested = node<If>(ExprKind::if_, span, scalar(TypeKind::void_));
        tested->condition = local_ref(held->local, span);
        auto* ok = pattern_node<ManyPattern>(PatternKind::ok, span, value->type);
        Local* result = nothing ? nullptr : environment_.make_local("result", span, success);
        Pattern* inner = parts_.patterns.wildcard(span, success);
        if (result) {
            body_.locals.push_back(result);
            auto* binding = pattern_node<BindingPattern>(PatternKind::binding, span, success);
            binding->local = result;
            inner = binding;
        }
        ok->elements = list(std::vector<Pattern*>{inner});
        tested->pattern = ok;
        tested->then = block_node(span, scalar(TypeKind::void_), postcondition_checks(result));

        statements.push_back(wrap(tested));
    }
    return block_node(span, value->type, statements, local_ref(held->local, span));
}

Expr* Contracts::return_with_postconditions(Expr* jump)
{
    if (body_.frames.back()->postconditions.empty()) {
        return jump;
    }
    std::vector<Stmt*> statements = postcondition_checks(nullptr);
    statements.push_back(wrap(jump));
    return block_node(jump->span, scalar(TypeKind::never), statements);
}

} // namespace janus::semantics
